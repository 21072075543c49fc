package fsm

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func testPerson(user, issuer, subject string, roles ...string) account.Person {
	return account.Person{User: user, Issuer: issuer, Subject: subject, Stamp: "stamp of " + subject, Roles: roles}
}

// richPeople is richAdmins with a person from each source.
func richPeople(t testing.TB) *node {
	n := richAdmins(t)
	n.time -= second // so that the marks of richRestore have not expired
	entry := n.entry(command.FeatureLevel{Level: command.LevelSignIn},
		command.PersonSet{Person: testPerson("LDAP_ann", account.IssuerLDAP, "ann", "dev", "ops")},
		command.PersonSet{Person: testPerson("OIDC_bob", "https://id.example.com", "4711"), Role: "dev"},
		command.PermissionAhead{Permission: account.Permission{Role: "later", Resource: "dev:*:*", Action: "r"}})
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	return n
}

func peopleNode(t *testing.T) *node {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelSignIn - 1})
	n.ok(command.AuthInit{Key: testAuthKey, Admin: testUser("admin")})
	n.refused(command.PersonSet{Person: testPerson("LDAP_ann", account.IssuerLDAP, "ann", "dev")}, registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelSignIn})
	return n
}

func TestPeople_TakeOverNoAccount(t *testing.T) {
	n := peopleNode(t)
	n.ok(command.UserCreate{User: testUser("LDAP_local")})
	n.ok(command.UserCreate{User: account.User{Name: "moved", Hash: account.NoPassword}})
	n.refused(command.PersonSet{Person: testPerson("LDAP_local", account.IssuerLDAP, "local", "dev")}, registry.ErrUserExists)
	n.refused(command.PersonSet{Person: testPerson("moved", "https://id", "1", "dev")}, registry.ErrUserExists)
	n.ok(command.PersonSet{Person: testPerson("moved", account.IssuerLDAP, "moved", account.RoleAdmin)})
	n.refused(command.PersonSet{Person: testPerson("moved", account.IssuerLDAP, "other", "dev")}, registry.ErrUserExists)
	n.refused(command.UserUpdate{User: testUser("moved")}, registry.ErrInvalid)
	n.refused(command.AdminSet{User: "admin"}, registry.ErrInvalid) // an administrator who can log in here remains
	n.ok(command.UserDelete{Name: "moved"})                         // a group's administrator can be revoked
	if a := n.Accounts(); len(a.People) != 0 {
		t.Errorf("left: %+v", a.People[0])
	}
}

func TestPeople_GroupsAndBindingsAddUp(t *testing.T) {
	n := peopleNode(t)
	set := func(name, bound string, roles ...string) bool {
		p := testPerson(name, "https://id", "1", roles...)
		p.Stamp = name
		return n.ok(command.PersonSet{Person: p, Role: bound}).Changed
	}
	if set("OIDC_ann", "") || len(n.Accounts().Users) != 1 {
		t.Fatal("a person without a role is stored")
	}
	if !set("OIDC_ann", "", "dev") || set("OIDC_renamed", "", "dev") || !set("OIDC_renamed", "ops") {
		t.Fatal("only the first login and the binding are changes")
	}
	if a := n.Accounts(); !slices.Equal(a.RolesOf("OIDC_ann"), []string{"dev", "ops"}) || a.Person("OIDC_ann").Stamp != "OIDC_ann" {
		t.Errorf("%+v with %+v", a.People[0], a.Bindings)
	}
	n.ok(command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "dev:*:*", Action: "r"}})
	set("OIDC_ann", "", "dev", "old")
	if n.ok(command.RoleRemove{Binding: account.RoleBinding{Role: "old"}}); !slices.Equal(n.Accounts().RolesOf("OIDC_ann"), []string{"dev", "ops"}) {
		t.Errorf("after the deletion of a role: %v", n.Accounts().RolesOf("OIDC_ann"))
	}
	if set("OIDC_ann", ""); !slices.Equal(n.Accounts().RolesOf("OIDC_ann"), []string{"ops"}) {
		t.Errorf("without groups: %v", n.Accounts().RolesOf("OIDC_ann"))
	}
	n.ok(command.RoleRemove{Binding: account.RoleBinding{Role: "ops", User: "OIDC_ann"}})
	if set("OIDC_ann", ""); len(n.Accounts().Users) != 1 || len(n.Accounts().People) != 0 {
		t.Error("a person without a role stays")
	}
	if _, d := n.Digest(); d != recount(t, n.FSM) {
		t.Error("the digest is not that of the records")
	}
}
