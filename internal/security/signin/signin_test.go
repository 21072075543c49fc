package signin

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/signin/directory"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
)

// memory is a Store of one node.
type memory struct{ accounts *account.Accounts }

func (m *memory) Accounts() *account.Accounts { return m.accounts }
func (m *memory) CatchUp(context.Context)     {}

func (m *memory) Enroll(_ context.Context, c command.PersonSet) (err error) {
	m.accounts, err = m.accounts.SetPerson(&c.Person, c.Role)
	return err
}

// open has an account with the role dev for each name, whose stamp says nothing of an entry.
func open(t *testing.T, settings directory.Settings, names ...string) (*Service, *strings.Builder) {
	t.Helper()
	store, log := &memory{&account.Accounts{Users: []account.User{{Name: "local", Hash: "hash"}}}}, &strings.Builder{}
	for _, name := range names {
		p := account.Person{User: "LDAP_" + name, Issuer: account.IssuerLDAP, Subject: name, Stamp: "RANDOM", Roles: []string{"dev"}}
		if err := store.Enroll(t.Context(), command.PersonSet{Person: p}); err != nil {
			t.Fatal(err)
		}
	}
	s, err := Open(Settings{LDAP: settings}, store, hclog.New(&hclog.LoggerOptions{Output: log}))
	if err != nil {
		t.Fatal(err)
	}
	return s, log
}

func TestSignIn_LogsTheServerThatTookARole(t *testing.T) {
	settings := signintest.StartSlapd(t).Settings()
	s, log := open(t, settings, "eve")
	_, err := s.SignIn(t.Context(), "eve", "eve-secret")
	if want := `a login took roles away: user=LDAP_eve roles=["dev"] server=` + settings.URLs[0]; err == nil || !strings.Contains(log.String(), want) {
		t.Errorf("%v, and the log has %s", err, log)
	}
}

func TestExplain_SaysWhereALoginKeepsTheRoles(t *testing.T) {
	settings := signintest.StartSlapdWithoutMemberOf(t).Settings()
	s, _ := open(t, settings, "ann")
	if e, err := s.Explain(t.Context(), "ann", nil); err == nil || !strings.Contains(err.Error(), "503") || !strings.Contains(err.Error(), "has no memberOf") {
		t.Errorf("with a faulty server: %+v, %v", e, err)
	}
	settings.Roles = nil
	s, _ = open(t, settings, "ann")
	if e, err := s.Explain(t.Context(), "ann", nil); err == nil || !strings.Contains(err.Error(), "lacks ldap-roles") {
		t.Errorf("without a mapping: %+v, %v", e, err)
	}
	s.store.Accounts().Bindings = []account.RoleBinding{{Role: "ops", User: "LDAP_ann"}}
	if e, err := s.Explain(t.Context(), "ann", nil); err != nil || len(e.Roles) != 1 || e.Roles[0].FromGroups {
		t.Errorf("without a mapping, but with a bound role: %+v, %v", e, err)
	}
}

func TestNamesakes_AskTheDirectoryForAccountsWithoutMarks(t *testing.T) {
	server := signintest.StartSlapd(t)
	server.Add("dn: uid=mary,ou=people,dc=example,dc=com\nobjectClass: inetOrgPerson\ncn: x\nsn: x\nuid: mary\nuid: mjones")
	hung, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer hung.Close()
	settings := server.Settings()
	settings.URLs, settings.Timeout = append([]string{"ldap://" + hung.Addr().String()}, settings.URLs...), time.Second
	s, _ := open(t, settings, "ann", "mary")
	expect := func(name string, unsure bool, same ...string) {
		t.Helper()
		if n := s.Namesakes(t.Context(), s.store.Accounts(), name); n.Unsure != unsure || !slices.Equal(n.Same, same) {
			t.Errorf("%s: %+v", name, n)
		}
	}
	expect("LDAP_mjones", false, "LDAP_mary")
	server.Remove("mary")
	expect("LDAP_mjones", true)
	expect("local", false)
}

func TestStamp_LinksTheAccountsOfAnEntryThatWasRenamedOrMoved(t *testing.T) {
	s, _ := open(t, directory.Settings{})
	var many []string
	for i := range 100 {
		many = append(many, fmt.Sprint("alias", i))
	}
	for _, p := range []outside.Profile{{Name: "mary", Entry: "cn=Mary"}, {Name: "renamed", Entry: "CN=mary"},
		{Name: "moved", Entry: "cn=Mary,ou=b", Aliases: []string{"Mary"}}, {Name: "other", Entry: "cn=Other", Aliases: many}} {
		p.Issuer, p.Subject = account.IssuerLDAP, p.Name
		if err := s.store.Enroll(t.Context(), command.PersonSet{Person: s.personOf(s.store.Accounts(), p), Role: "dev"}); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string][]string{"LDAP_mary": {"LDAP_moved", "LDAP_renamed"}, "LDAP_moved": {"LDAP_mary"}, "LDAP_other": nil} {
		if n := s.Namesakes(t.Context(), s.store.Accounts(), name); !slices.Equal(n.Same, want) {
			t.Errorf("%s: %+v", name, n)
		}
	}
}
