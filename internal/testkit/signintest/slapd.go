// Package signintest starts a directory and an identity provider on loopback, for tests.
package signintest

import (
	_ "embed"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/security/signin/directory"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// people has ann and admin in the group developers, Bob in Platform, and eve in a group developers outside the groups' base.
// Each has the password NAME-secret.
//
//go:embed people.ldif
var people string

const (
	suffix   = "dc=example,dc=com"
	slapd    = "/usr/sbin/slapd"
	slapdCfg = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload memberof
allow bind_anon_dn
TLSCertificateFile %[2]q
TLSCertificateKeyFile %[3]q
database mdb
suffix "dc=example,dc=com"
rootdn "cn=root,dc=example,dc=com"
rootpw root-secret
directory %[1]q
dbnosync
%[4]s
access to attrs=userPassword by anonymous auth
access to * by dn.exact="cn=rollcall,dc=example,dc=com" read by * auth
`
)

// Slapd is Debian's OpenLDAP server. Like Active Directory, it takes a DN with an empty password for an anonymous bind.
type Slapd struct {
	// Addr speaks LDAP with StartTLS, and TLSAddr LDAPS.
	Addr, TLSAddr string

	t     testing.TB
	certs pki.Dir
	root  *ldap.Conn
}

// StartSlapd runs a server until the test ends. Without slapd it skips the test, or fails it under ROLLCALL_NO_SKIPS.
func StartSlapd(t testing.TB) *Slapd {
	t.Helper()
	return startSlapd(t, "overlay memberof")
}

// StartSlapdWithoutMemberOf has the same people and groups, but does not tell a person's groups in their entry.
func StartSlapdWithoutMemberOf(t testing.TB) *Slapd {
	t.Helper()
	return startSlapd(t, "")
}

func startSlapd(t testing.TB, overlay string) *Slapd {
	t.Helper()
	if _, err := os.Stat(slapd); err != nil && os.Getenv("ROLLCALL_NO_SKIPS") == "" {
		t.Skip("needs Debian's package slapd")
	}
	dir := t.TempDir()
	s := &Slapd{Addr: freeport.FreeAddress(t), TLSAddr: freeport.FreeAddress(t), t: t, certs: pki.Dir(filepath.Join(dir, "certs"))}
	s.must(s.certs.Init([]string{"ldap"}, []string{"127.0.0.1"}, time.Hour))
	config := filepath.Join(dir, "slapd.conf")
	s.must(os.WriteFile(config, fmt.Appendf(nil, slapdCfg, dir, s.certs.Cert("ldap"), s.certs.Key("ldap"), overlay), 0o600))
	server := exec.Command(slapd, "-d", "0", "-f", config, "-h", "ldap://"+s.Addr+" ldaps://"+s.TLSAddr)
	server.Stderr = os.Stderr
	s.must(server.Start())
	t.Cleanup(func() { _, _ = server.Process.Kill(), server.Wait() })
	wait.Until(t, "slapd listens", func() bool {
		socket, err := net.Dial("tcp", s.Addr)
		if err == nil {
			s.root = ldap.NewConn(socket, false)
		}
		return err == nil
	})
	s.root.Start()
	t.Cleanup(func() { s.root.Close() })
	s.must(s.root.Bind("cn=root,"+suffix, "root-secret"))
	for entry := range strings.SplitSeq(people, "\n\n") {
		s.Add(entry)
	}
	return s
}

func (s *Slapd) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// Settings use StartTLS and memberOf, and map developers to dev and Platform to ops and ROLE_ADMIN.
func (s *Slapd) Settings() directory.Settings {
	settings := directory.DefaultSettings()
	settings.URLs, settings.CAFile = []string{"ldap://" + s.Addr}, s.certs.CA()
	settings.BindDN, settings.BindPasswordFile = "cn=rollcall,"+suffix, secretFile(s.t, "search-secret")
	settings.UserBase, settings.GroupBase = "ou=people,"+suffix, "ou=groups,"+suffix
	settings.Roles = outside.Mapping{"developers": {"dev"}, "CN=platform, OU=groups, " + suffix: {"ops", "ROLE_ADMIN"}}
	return settings
}

func secretFile(t testing.TB, secret string) string {
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Add stores an entry, given as lines of `attribute: value` that begin with the dn.
func (s *Slapd) Add(entry string) {
	s.t.Helper()
	values := map[string][]string{}
	for line := range strings.Lines(entry) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		values[name] = append(values[name], value)
	}
	add := ldap.NewAddRequest(values["dn"][0], nil)
	delete(values, "dn")
	for name, all := range values {
		add.Attribute(name, all)
	}
	s.must(s.root.Add(add))
}

// SetMember puts the person with a uid into a group, or takes them out.
func (s *Slapd) SetMember(group, uid string, member bool) {
	s.t.Helper()
	change := ldap.NewModifyRequest("cn="+group+",ou=groups,"+suffix, nil)
	if member {
		change.Add("member", []string{personDN(uid)})
	} else {
		change.Delete("member", []string{personDN(uid)})
	}
	s.must(s.root.Modify(change))
}

// Remove deletes the person with a uid.
func (s *Slapd) Remove(uid string) {
	s.t.Helper()
	s.must(s.root.Del(ldap.NewDelRequest(personDN(uid), nil)))
}

func personDN(uid string) string { return "uid=" + uid + ",ou=people," + suffix }
