package directory_test

import (
	"crypto/tls"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
)

func TestCheck_WarnsOfAServerThatGivesNobodyARole(t *testing.T) {
	sound, bare := signintest.StartSlapd(t), signintest.StartSlapdWithoutMemberOf(t)
	filter := func(text string) func(*settings) { return func(s *settings) { s.GroupFilter = text } }
	only := func(group, filter string) func(*settings) {
		return func(s *settings) { s.Roles, s.GroupFilter = outside.Mapping{group: {"dev"}}, filter }
	}
	const stray = "cn=developers,ou=people,dc=example,dc=com"
	for name, c := range map[string]struct {
		server *signintest.Slapd
		change func(*settings)
		warns  bool
	}{
		"memberOf":                  {sound, nil, false},
		"a DN outside the base":     {sound, only(stray, ""), false},
		"a search":                  {bare, filter("(&(objectClass=groupOfNames)(member={dn}))"), false},
		"a search with a rule":      {bare, filter("(member:distinguishedNameMatch:=uid={user},ou=people,dc=example,dc=com)"), false},
		"no mapping":                {bare, func(s *settings) { s.Roles = nil }, false},
		"no memberOf":               {bare, nil, true},
		"a mistyped group":          {sound, only("developer", ""), true},
		"a mistyped parent":         {sound, only("cn=developers,ou=x,dc=example,dc=com", ""), true},
		"another attribute":         {sound, filter("(uniqueMember={dn})"), true},
		"outside the search's base": {sound, only(stray, "(member={dn})"), true},
	} {
		warning, err := open(t, c.server.Settings(), c.change).Check(t.Context(), 0)
		if err != nil || c.warns != (warning != "") || c.warns && !strings.Contains(warning, "no group of ldap-roles has a member") {
			t.Errorf("%s: %q, %v", name, warning, err)
		}
	}
}

func TestRSAKeyExchange_IsNamedAndCanBeAllowed(t *testing.T) {
	server := signintest.StartSlapd(t)
	web := httptest.NewTLSServer(nil) // for its RSA certificate
	web.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	old := signintest.StartRelay(t, server.Addr, &tls.Config{Certificates: web.TLS.Certificates, MaxVersion: tls.VersionTLS12,
		CipherSuites: []uint16{tls.TLS_RSA_WITH_AES_256_GCM_SHA384, tls.TLS_RSA_WITH_AES_128_GCM_SHA256}})
	s := server.Settings()
	s.URLs, s.CAFile = []string{"ldaps://" + old.Addr}, ca
	if _, err := open(t, s, nil).Check(t.Context(), 0); err == nil || !strings.Contains(err.Error(), "set ldap-rsa-key-exchange") {
		t.Errorf("the check says %v", err)
	}
	if _, err := open(t, s, nil).Prove(t.Context(), "ann", "ann-secret"); err == nil {
		t.Error("RSA key exchange is offered without the setting")
	}
	for _, s := range []settings{s, server.Settings()} {
		if _, err := open(t, s, func(s *settings) { s.RSAKeyExchange = true }).Prove(t.Context(), "ann", "ann-secret"); err != nil {
			t.Errorf("%s with the setting: %v", s.URLs, err)
		}
	}
}

func TestProve_DoubtsAnEntryThatLacksOneOfItsGroups(t *testing.T) {
	server := signintest.StartSlapd(t) // whose overlay does not know this class of groups
	server.Add("dn: cn=staff,ou=groups,dc=example,dc=com\nobjectClass: groupOfUniqueNames\nuniqueMember: uid=ann,ou=people,dc=example,dc=com")
	d := open(t, server.Settings(), func(s *settings) { s.Roles = outside.Mapping{"staff": {"dev"}, "platform": {"ops"}} })
	if p, err := d.Prove(t.Context(), "ann", "ann-secret"); err != nil || len(p.Groups) != 1 || p.Doubt == nil {
		t.Errorf("%+v, %v", p, err)
	}
}
