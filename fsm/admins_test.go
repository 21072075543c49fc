package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// richAdmins is richHistory with a second administrator, and a user without a password.
func richAdmins(t testing.TB) *node {
	n := richHistory(t)
	n.time -= second // so that the marks of richRestore have not expired
	entry := n.entry(command.FeatureLevel{Level: command.LevelAdmins}, command.AdminSet{User: "alice", Admin: true},
		command.UserCreate{User: account.User{Name: "moved", Hash: account.NoPassword}})
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	return n
}

func TestAdmins_OneWhoCanLogInRemains(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelAdmins - 1})
	n.ok(command.AuthInit{Key: testAuthKey, Admin: testUser("admin")})
	n.ok(command.UserCreate{User: account.User{Name: "alice", Hash: account.NoPassword}})
	n.refused(command.AdminSet{User: "alice", Admin: true}, registry.ErrUnsupported)

	n.ok(command.FeatureLevel{Level: command.LevelAdmins})
	n.refused(command.AdminSet{User: "admin"}, registry.ErrInvalid)
	n.refused(command.AdminSet{User: "bob", Admin: true}, registry.ErrUserNotFound)
	n.refused(command.RoleAdd{Binding: account.RoleBinding{Role: account.RoleAdmin, User: "alice"}}, registry.ErrInvalid)
	n.ok(command.AdminSet{User: "alice", Admin: true})
	n.refused(command.AdminSet{User: "admin"}, registry.ErrInvalid)
	n.ok(command.UserUpdate{User: testUser("alice")})
	n.refused(command.UserDelete{Name: "alice"}, registry.ErrInvalid)
	n.refused(command.RoleRemove{Binding: account.RoleBinding{Role: account.RoleAdmin, User: "alice"}}, registry.ErrInvalid)

	// Two administrators withdraw each other at the same moment.
	results := n.Apply(n.entry(command.AdminSet{User: "admin"}, command.AdminSet{User: "alice"})).([]command.Result)
	if a := n.Accounts(); results[1].Err == nil || a.Has("admin", account.RoleAdmin) || !a.Has("alice", account.RoleAdmin) {
		t.Errorf("%+v leave %+v", results, a.Bindings)
	}
	n.ok(command.UserDelete{Name: "admin"})
	if _, d := n.Digest(); d != recount(t, n.FSM) {
		t.Error("the digest is not that of the records")
	}
}

func TestAdmins_NoneIsNeededBeforeAccountsAreOn(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelAdmins})
	n.ok(command.UserCreate{User: testUser("alice")})
	n.ok(command.AdminSet{User: "alice", Admin: true})
	n.ok(command.AdminSet{User: "alice"})
	n.ok(command.AuthInit{Key: testAuthKey, Admin: testUser("admin")})
	if a := n.Accounts(); a.Has("alice", account.RoleAdmin) || !a.Has("admin", account.RoleAdmin) {
		t.Errorf("%+v", a.Bindings)
	}
}
