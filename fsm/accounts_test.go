package fsm

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
)

const testAuthKey = "0123456789abcdef0123456789abcdef"

func testUser(name string) account.User {
	return account.User{Name: name, Hash: "$2a$10$" + strings.Repeat("x", 53)}
}

// genAccountsCommand draws what happens to accounts, with few names so that they meet.
func genAccountsCommand(t *rapid.T) command.Command {
	user := testUser(rapid.SampledFrom([]string{"admin", "alice", "bob", ""}).Draw(t, "user"))
	if rapid.Bool().Draw(t, "other password") {
		user.Hash = strings.ReplaceAll(user.Hash, "x", "y")
	}
	binding := account.RoleBinding{Role: rapid.SampledFrom([]string{"ops", "dev", account.RoleAdmin}).Draw(t, "role"), User: user.Name}
	permission := account.Permission{Role: binding.Role, Resource: rapid.SampledFrom([]string{"*:*:*", "dev:*:*", ""}).Draw(t, "resource"), Action: "r"}
	switch rapid.IntRange(0, 7).Draw(t, "about accounts") {
	case 0:
		return command.AuthInit{Key: testAuthKey, Admin: user}
	case 1:
		return command.UserCreate{User: user}
	case 2:
		return command.UserUpdate{User: user}
	case 3:
		return command.UserDelete{Name: user.Name}
	case 4:
		return command.RoleAdd{Binding: binding}
	case 5:
		return command.RoleRemove{Binding: binding}
	case 6:
		return command.PermissionRemove{Permission: permission}
	}
	return command.PermissionAdd{Permission: permission}
}

func TestAccounts_Apply(t *testing.T) {
	n := newNode(t)
	n.ok(command.AuthInit{Key: testAuthKey, Admin: testUser("admin")})
	n.refused(command.AuthInit{Key: strings.Repeat("z", 64), Admin: testUser("eve")}, registry.ErrGuardFailed)
	n.refused(command.UserDelete{Name: "admin"}, registry.ErrInvalid)
	n.refused(command.UserUpdate{User: testUser("alice")}, registry.ErrUserNotFound)
	n.refused(command.UserCreate{User: account.User{Name: "alice", Hash: "secret"}}, registry.ErrInvalid)
	n.ok(command.UserCreate{User: testUser("alice")})
	n.refused(command.UserCreate{User: testUser("alice")}, registry.ErrUserExists)
	ops := account.RoleBinding{Role: "ops", User: "alice"}
	allow := account.Permission{Role: "ops", Resource: "dev:*:*", Action: "rw"}
	n.refused(command.PermissionAdd{Permission: allow}, registry.ErrInvalid)
	n.refused(command.RoleAdd{Binding: account.RoleBinding{Role: account.RoleAdmin, User: "alice"}}, registry.ErrInvalid)
	n.refused(command.RoleAdd{Binding: account.RoleBinding{Role: "ops", User: "bob"}}, registry.ErrUserNotFound)
	n.refused(command.RoleRemove{Binding: account.RoleBinding{Role: account.RoleAdmin}}, registry.ErrInvalid)
	n.ok(command.RoleAdd{Binding: ops})
	n.ok(command.PermissionAdd{Permission: allow})
	if r := n.ok(command.PermissionAdd{Permission: allow}); r.Changed {
		t.Error("the same permission changed something")
	}
	if a := n.Accounts(); a.Key != testAuthKey || !a.Has("admin", account.RoleAdmin) || len(a.PermissionsOf("ops")) != 1 {
		t.Errorf("%+v", a)
	}
	if _, d := n.Digest(); d != recount(t, n.FSM) {
		t.Error("the digest is not that of the records")
	}
	n.ok(command.RoleRemove{Binding: account.RoleBinding{Role: "ops"}})
	n.ok(command.UserDelete{Name: "alice"})
	n.ok(command.UserDelete{Name: "alice"})
	if a := n.Accounts(); len(a.Users) != 1 || len(a.Bindings) != 1 || len(a.Permissions) != 0 {
		t.Errorf("%+v", a)
	}
	if _, d := n.Digest(); d != recount(t, n.FSM) {
		t.Error("the digest is not that of the records")
	}
}
