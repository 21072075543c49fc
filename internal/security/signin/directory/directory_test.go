package directory_test

import (
	"errors"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/security/signin/directory"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type settings = directory.Settings

func open(t *testing.T, s settings, change func(*settings)) *directory.Directory {
	t.Helper()
	if change != nil {
		change(&s)
	}
	d, err := directory.Open(s, func(outside.Profile) bool { return true })
	if err = errors.Join(s.Validate(), err); err != nil {
		t.Fatal(err)
	}
	return d
}

func TestProve_FindsThePersonAndTheGroups(t *testing.T) {
	server := signintest.StartSlapd(t)
	base := server.Settings()
	for name, change := range map[string]func(*settings){
		"StartTLS, memberOf": nil,
		"LDAPS":              func(s *settings) { s.URLs = []string{"ldaps://" + server.TLSAddr} },
		"plain":              func(s *settings) { s.StartTLS, s.CAFile = false, "" },
		"search":             func(s *settings) { s.GroupFilter = "(&(objectClass=groupOfNames)(member={dn}))" },
		"filter":             func(s *settings) { s.UserAttribute, s.UserFilter = "UID", "(objectClass=person)" },
	} {
		for _, typed := range []string{"bob", " BOB ", "ｂob"} {
			p, err := open(t, base, change).Prove(t.Context(), typed, "bob-secret")
			roles := slices.Sorted(maps.Keys(base.Roles.Keyed(directory.GroupKey).Grants(p.Groups)))
			if err != nil || p.Subject != "bob" || !slices.Equal(roles, []string{"ROLE_ADMIN", "ops"}) {
				t.Errorf("%s, %q: %+v with %v, %v", name, typed, p, roles, err)
			}
		}
	}
}

func TestProve_Refuses(t *testing.T) {
	server := signintest.StartSlapd(t)
	server.Add("dn: cn=twin,ou=people,dc=example,dc=com\nobjectClass: inetOrgPerson\ncn: twin\nsn: x\nuid: eve\nuserPassword: eve-secret")
	d := open(t, server.Settings(), nil)
	for _, c := range [][2]string{{"ann", ""}, {"ann", "wrong"}, {"nobody", "x"}, {"eve", "eve-secret"},
		{"an*", "ann-secret"}, {"*)(mail=ann@example.com", "ann-secret"}, {`\61nn`, "ann-secret"}} {
		if p, err := d.Prove(t.Context(), c[0], c[1]); !errors.Is(err, outside.ErrNotProven) {
			t.Errorf("%q: %+v, %v", c, p, err)
		}
	}
	d = open(t, server.Settings(), func(s *settings) { s.UserFilter = "(!(mail=*))" })
	if _, err := d.Prove(t.Context(), "ann", "ann-secret"); !errors.Is(err, outside.ErrNotProven) {
		t.Errorf("outside the filter: %v", err)
	}
}

func TestGroups_ANameCannotPassForADN(t *testing.T) {
	server := signintest.StartSlapd(t)
	server.Add(`dn: cn=cn\=platform\,ou\=groups\,dc\=example\,dc\=com,ou=groups,dc=example,dc=com
objectClass: groupOfNames
member: uid=eve,ou=people,dc=example,dc=com`)
	s := server.Settings()
	p, err := open(t, s, nil).Find(t.Context(), "eve")
	if grants := s.Roles.Keyed(directory.GroupKey).Grants(p.Groups); err != nil || len(p.Groups) != 2 || len(grants) > 0 {
		t.Errorf("%+v get %v, %v", p.Groups, grants, err)
	}
}

// A fault of the set-up must not look like a wrong password, nor like a person without groups.
func TestFaults_AreOutagesWithACause(t *testing.T) {
	server := signintest.StartSlapd(t)
	hung, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer hung.Close()
	_, port, _ := net.SplitHostPort(server.Addr)
	for cause, change := range map[string]func(*settings){
		"unknown authority": func(s *settings) { s.CAFile = "" },
		"TLS: tls: failed":  func(s *settings) { s.CAFile, s.URLs = "", []string{"ldaps://" + server.TLSAddr} },
		"--ldap-bind-dn":    func(s *settings) { s.BindDN = "cn=other,dc=example,dc=com" },
		"below ou=x":        func(s *settings) { s.UserBase = "ou=x,dc=example,dc=com" },
		"below ou=y":        func(s *settings) { s.GroupBase, s.GroupFilter = "ou=y,dc=example,dc=com", "(member={dn})" },
		"no response within": func(s *settings) {
			s.URLs, s.Timeout = []string{"ldap://" + hung.Addr().String()}, 100*time.Millisecond
		},
	} {
		d := open(t, server.Settings(), change)
		_, err := d.Prove(t.Context(), "ann", "ann-secret")
		if down, is := errors.AsType[*outside.Unavailable](err); !is || !strings.Contains(down.Cause.Error(), cause) || strings.Contains(err.Error(), port) {
			t.Errorf("%s: %v", cause, err)
		}
		if _, err := d.Check(t.Context(), 0); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: the check says %v", cause, err)
		}
	}
	hung.Close()
	d := open(t, server.Settings(), func(s *settings) { s.URLs = append([]string{"ldap://" + hung.Addr().String()}, s.URLs...) })
	_, problem := d.Check(t.Context(), 1)
	if _, err := d.Prove(t.Context(), "ann", "ann-secret"); err != nil || problem != nil {
		t.Errorf("with the first server down: %v, %v", err, problem)
	}
}

func TestSettings_NameTheirFault(t *testing.T) {
	for want, change := range map[string]func(*settings){
		"--ldap-url: is missing":     func(s *settings) { s.URLs = nil },
		"--ldap-url: each":           func(s *settings) { s.URLs = []string{"ldap://me:hunter2@host"} },
		"goes into --ldap-user-base": func(s *settings) { s.URLs = []string{"ldap://host/dc=example"} },
		"give both":                  func(s *settings) { s.BindDN = "cn=a" },
		"--ldap-user-base":           func(s *settings) { s.UserBase = "example.com" },
		"--ldap-user-attribute":      func(s *settings) { s.UserAttribute = "(uid={0})" },
		"without placeholders":       func(s *settings) { s.UserFilter = "(uid={user})" },
		"with {dn} or {user}":        func(s *settings) { s.GroupBase, s.GroupFilter = "dc=a", "(objectClass=group)" },
		"write its whole DN":         func(s *settings) { s.Roles = outside.Mapping{"developers": {"dev"}} },
		"role":                       func(s *settings) { s.Roles = outside.Mapping{"cn=a": {" dev"}} },
	} {
		s := directory.DefaultSettings()
		s.URLs, s.UserBase = []string{"ldaps://host"}, "dc=example"
		change(&s)
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want %s: %v", want, err)
		}
	}
}

func TestNames_ThatOnlyLookAlikeStayApart(t *testing.T) {
	if outside.SubjectOf("ALİCE") == "alice" || directory.GroupKey("cn=admİns,dc=a") == "cn=admins,dc=a" {
		t.Error("İ passes for i")
	}
}
