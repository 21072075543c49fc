// Package link describes a node's links to other clusters, and calls those clusters. docs/sites.md describes links for users.
package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input/yamldoc"
)

const (
	// MaxLinks bounds the links of a cluster, and MaxNamespaces what each of them mirrors or lends.
	MaxLinks, MaxNamespaces = 8, 16
	maxServers              = 9

	// DefaultTTL is how long a mirror stays while its source cannot be read.
	DefaultTTL = 15 * time.Minute
	// MinTTL lets a mirror outlast an election on either side.
	MinTTL = time.Minute
	maxTTL = 7 * 24 * time.Hour
)

var (
	validName      = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
	validNamespace = regexp.MustCompile(`^[^\pZ\pC/,，;*@]+$`)
)

// Settings are the links of a node. The zero value has none.
type Settings struct {
	Links []Link
	// File, unless empty, holds the links. Load reads it into Links, which must be empty until then.
	File string
	// Dial and LookUp, unless nil, replace the network and the resolver.
	Dial   func(ctx context.Context, network, address string) (net.Conn, error)
	LookUp func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// Link is one cluster's side of a link. Both clusters give it the same name.
type Link struct {
	Name string
	// Servers are the URLs of the other cluster's HTTP ports, such as https://10.2.0.1:8848.
	Servers []string
	// TokenFile holds an API token of the other cluster, and CAFile replaces the system's CAs. CertFile and KeyFile are a client certificate.
	TokenFile, CAFile, CertFile, KeyFile string
	Mirror                               []Mirror
	// Lend are the local namespaces that the other cluster may mirror.
	Lend []string
	// TTL is DefaultTTL if it is 0. The shorter one of the two clusters counts.
	TTL time.Duration
}

// Mirror keeps the local namespace To equal to the other cluster's namespace From.
type Mirror struct{ From, To string }

// MirrorTTL is TTL with its default.
func (l *Link) MirrorTTL() time.Duration { return cmp.Or(l.TTL, DefaultTTL) }

// Validate opens no file.
func (s Settings) Validate() error {
	if s.File != "" && len(s.Links) > 0 {
		return errors.New("links and links-file do not go together: move the links into that file")
	}
	var bad []error
	for i, l := range s.Links {
		if err := l.Validate(s.Links[:i]); err != nil {
			bad = append(bad, fmt.Errorf("link %d: %w", i+1, err))
		}
	}
	return errors.Join(bad...)
}

// CheckFiles reads the files of valid settings, File among them.
func (s Settings) CheckFiles() error {
	s, err := s.Load()
	if err != nil {
		return err
	}
	var bad []error
	for _, l := range s.Links {
		_, noToken := l.token()
		_, noTLS := l.tls()
		if err := cmp.Or(noToken, noTLS); err != nil {
			bad = append(bad, fmt.Errorf("link %s: %w", l.Name, err))
		}
	}
	return errors.Join(bad...)
}

// FieldError is what is wrong with one key of a link's settings.
type FieldError = yamldoc.FieldError

// Validate checks a link that follows the earlier ones. The error is a *FieldError.
func (l *Link) Validate(earlier []Link) error {
	switch {
	case len(earlier) >= MaxLinks:
		return &FieldError{Key: "name", Problem: fmt.Sprintf("a cluster has at most %d links", MaxLinks)}
	case !validName.MatchString(l.Name):
		return &FieldError{Key: "name", Problem: "must be 1 to 64 letters, digits and . _ -"}
	case slices.ContainsFunc(earlier, func(e Link) bool { return e.Name == l.Name }):
		return &FieldError{Key: "name", Problem: "another link is called " + l.Name}
	case l.MirrorTTL() < MinTTL || l.TTL > maxTTL:
		return &FieldError{Key: "ttl", Problem: "must be from 1m to 7d"}
	case (l.CertFile == "") != (l.KeyFile == ""):
		return &FieldError{Key: "cert-file", Problem: "a client certificate needs both cert-file and key-file"}
	}
	return cmp.Or(l.validateServers(), l.validateNamespaces(earlier))
}

// validateServers does not quote a URL, which may hold a password.
func (l *Link) validateServers() error {
	if len(l.Servers) == 0 || len(l.Servers) > maxServers {
		return &FieldError{Key: "servers", Problem: fmt.Sprintf("must list 1 to %d nodes of the other cluster, such as https://10.2.0.1:8848", maxServers)}
	}
	for i, server := range l.Servers {
		var problem string
		switch u, err := url.Parse(server); {
		case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || !validPort(u.Port()):
			problem = "must be a URL such as https://10.2.0.1:8848"
		case u.User != nil:
			problem = "must not contain an account: put an API token into token-file"
		case u.Path != "" && u.Path != "/" || u.RawQuery != "" || u.Fragment != "":
			problem = "must end after its port"
		case u.Scheme == "http" && l.CAFile+l.CertFile != "":
			problem = "must begin with https://, since the link has certificates"
		default:
			continue
		}
		return &FieldError{Key: "servers", Problem: fmt.Sprintf("server %d %s", i+1, problem)}
	}
	return nil
}

func validPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return text == "" || err == nil && port != 0
}

func (l *Link) validateNamespaces(earlier []Link) error {
	if len(l.Mirror)+len(l.Lend) == 0 {
		return &FieldError{Key: "mirror", Problem: "a link needs a namespace to mirror or to export: set mirror or lend"}
	}
	var sources, mirrors, otherMirrors []string
	lent := slices.Clone(l.Lend)
	for _, m := range l.Mirror {
		sources, mirrors = append(sources, m.From), append(mirrors, m.To)
	}
	if err := cmp.Or(validateIDs("mirror", sources), validateIDs("mirror", mirrors), validateIDs("lend", l.Lend)); err != nil {
		return err
	}
	for _, e := range earlier {
		lent = append(lent, e.Lend...)
		for _, m := range e.Mirror {
			otherMirrors = append(otherMirrors, m.To)
		}
	}
	for i, id := range append(mirrors, otherMirrors...) {
		switch {
		case id == registry.DefaultNamespace:
			return &FieldError{Key: "mirror", Problem: "public cannot be a mirror, because clients register there: mirror to a new namespace, and let public fall back to it"}
		case slices.Contains(lent, id):
			return &FieldError{Key: "lend", Problem: "namespace " + id + " is a mirror, and only a cluster's own instances can be exported"}
		case i < len(mirrors) && slices.Contains(otherMirrors, id):
			return &FieldError{Key: "mirror", Problem: "another link mirrors to namespace " + id}
		}
	}
	return nil
}

func validateIDs(key string, ids []string) error {
	if len(ids) > MaxNamespaces {
		return &FieldError{Key: key, Problem: fmt.Sprintf("at most %d namespaces are allowed", MaxNamespaces)}
	}
	for i, id := range ids {
		if len(id) > registry.MaxNamespace || !registry.Plain(id) || !validNamespace.MatchString(id) {
			return &FieldError{Key: key, Problem: fmt.Sprintf("%.40q is no id of a namespace, such as public", id)}
		}
		if slices.Contains(ids[:i], id) {
			return &FieldError{Key: key, Problem: "namespace " + id + " is named twice"}
		}
	}
	return nil
}
