// Package tag computes the numbers that stand for settings in a condition, as a revision does for an instance. Equal
// settings have equal tags, and what does not exist has 0. Apply compares them, so they are part of the stored format.
package tag

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// of is from command.MinTag to twice that, so a JavaScript number holds it.
func of(texts ...string) uint64 {
	var all []byte
	for _, text := range texts {
		all = fmt.Appendf(all, "%d:%s", len(text), text)
	}
	sum := sha256.Sum256(all)
	return command.MinTag + binary.BigEndian.Uint64(sum[:])%command.MinTag
}

func withMetadata(m registry.Metadata, texts ...string) uint64 {
	for _, p := range m {
		texts = append(texts, p.Key, p.Value)
	}
	return of(texts...)
}

func number(n int64) string { return strconv.FormatInt(n, 10) }

// Namespace is the tag of a record. The zero value stands for none.
func Namespace(n registry.Namespace) uint64 {
	if n.ID == "" {
		return 0
	}
	return of("namespace", n.Name, n.Description)
}

// Deletion is the tag of all that would end with a namespace.
func Deletion(record registry.Namespace, set dependents.Set) uint64 {
	texts := []string{"deletion", record.ID, record.Name, record.Description}
	for _, item := range set.Items() {
		texts = append(texts, item.Kind, item.Name)
	}
	return of(texts...)
}

// Service is the tag of a service's threshold, selector and metadata.
func Service(s *registry.Service) uint64 {
	if s == nil {
		return 0
	}
	return withMetadata(s.Metadata, "service", strconv.FormatFloat(s.ProtectThreshold, 'x', -1, 64), s.Selector.Expression)
}

// Minimum is the tag of an existing service's minimum, which may be unset.
func Minimum(n *int) uint64 {
	if n == nil {
		return of("minimum")
	}
	return of("minimum", strconv.Itoa(*n))
}

// Cluster leaves out the checker's headers and password, because a reader could test guesses against the tag.
func Cluster(c registry.Cluster) uint64 {
	k, port := c.Checker, ""
	if !c.UseInstancePort {
		port = number(int64(c.CheckPort))
	}
	return withMetadata(c.Metadata, "cluster", k.Type, port, k.Path, strconv.Itoa(k.ExpectedCode), k.User, k.Command)
}

// Quota is 0 for a quota without a limit.
func Quota(q registry.Quota) uint64 {
	if !q.Limits() {
		return 0
	}
	return of("quota", number(q.Limit.Instances), number(q.Limit.Services), number(q.Limit.Bytes), number(q.ConfigBytes))
}

// Switch is the tag of one entry.
func Switch(all registry.Switches, entry string) uint64 {
	for _, p := range all.Pairs() {
		if p.Key == entry {
			return of("switch", p.Value)
		}
	}
	return 0
}

// Fallback is the tag of a rule's sources.
func Fallback(r *fallback.Rule) uint64 {
	if r == nil {
		return 0
	}
	return of(append([]string{"fallback"}, r.Names()...)...)
}

// StandingDrain also tells a rule from an earlier one with the same terms.
func StandingDrain(r *standing.Rule) uint64 {
	if r == nil {
		return 0
	}
	return of("standing drain", r.Reason, number(r.Until), number(r.Since))
}

// User changes with the password. It reveals nothing of that, since the hash has a random salt.
func User(a *account.Accounts, name string) uint64 {
	u, found := a.User(name)
	if !found {
		return 0
	}
	return of("user", u.Hash)
}

// Token tells an API token from another that had its name.
func Token(t *account.APIToken) uint64 {
	if t == nil {
		return 0
	}
	return of("token", number(t.Created), number(t.Expires))
}
