package fsm

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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
	switch rapid.IntRange(0, 16).Draw(t, "about accounts") {
	case 16:
		return command.AuthModeSet{Mode: account.AuthMode(rapid.IntRange(0, int(account.AuthOn)).Draw(t, "mode"))}
	case 14, 15:
		keys := rapid.SampledFrom([]string{testAuthKey, testAuthKey, keyOf("b"), keyOf("c"), "", "short"})
		return rotate(keys.Draw(t, "of"), keys.Draw(t, "next"), rapid.Int64Range(-1, 2).Draw(t, "grace")*second)
	case 0:
		user.Name = "admin" // no Person has this name, as nobody can sign in before the accounts are set up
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
	case 7:
		return command.TokenCreate{Token: testToken(user.Name)}
	case 8:
		return command.TokenRevoke{Name: user.Name}
	case 9:
		return command.AdminSet{User: user.Name, Admin: rapid.Bool().Draw(t, "admin")}
	case 11:
		p := testPerson(strings.ReplaceAll(user.Name, "admin", "carol"), rapid.SampledFrom([]string{account.IssuerLDAP, "https://id"}).Draw(t, "issuer"), "1")
		p.Roles = rapid.SampledFrom([][]string{nil, {"dev"}, {account.RoleAdmin, "ops"}}).Draw(t, "roles of groups")
		return command.PersonSet{Person: p, Role: rapid.SampledFrom([]string{"", binding.Role}).Draw(t, "bound")}
	case 12:
		return command.PermissionAhead{Permission: permission}
	case 10:
		return command.Logout{User: user.Name, Login: account.Login{Expires: rapid.Int64Range(0, 3).Draw(t, "expires")}}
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

func testToken(name string) account.APIToken {
	return account.APIToken{Name: name, Verifier: testAuthKey + testAuthKey, Namespaces: []string{"dev", "public"},
		Action: "rw", Created: 1, Expires: 2}
}

// richTokens is richTimeline at the level of tokens, with their records.
func richTokens(t testing.TB) *node {
	n := richTimeline(t)
	commands := []command.Command{
		command.TokenCreate{Token: testToken("ci")}, command.TokenCreate{Token: testToken("old")},
		command.TokenRevoke{Name: "old"}, command.Logout{User: "alice", Login: account.Login{Expires: 9, ID: 7}},
		command.Logout{User: "admin", Login: account.Login{Expires: 9, ID: 8}},
	}
	for _, c := range commands {
		n.refused(c, registry.ErrUnsupported)
	}
	n.ok(command.FeatureLevel{Level: command.LevelTokens})
	for _, c := range commands {
		n.ok(c)
	}
	return n
}

func TestLogouts_AreBoundedAndNoneIsForgotten(t *testing.T) {
	n := richTokens(t)
	var revoked []account.Login
	for i := range 2 * account.MaxLogouts {
		revoked = append(revoked, account.Login{Expires: int64(10 + i*37%401), ID: uint64(i)})
		n.ok(command.Logout{User: "alice", Login: revoked[i]})
	}
	n.ok(command.UserUpdate{User: testUser("alice")}) // the same hash revokes nothing, so the list must stay
	restored := newFSM(t, Options{})
	load(t, restored, save(t, n.FSM))
	a := restored.Accounts()
	for _, login := range revoked {
		if !a.LoggedOut("alice", login) || a.LoggedOut("admin", login) {
			t.Fatalf("%v must be revoked for alice alone", login)
		}
	}
	if l := a.Logouts[1]; len(l.Logins) != account.MaxLogouts || a.LoggedOut("alice", account.Login{Expires: 400}) {
		t.Errorf("%d log-outs, cutoff %d", len(l.Logins), l.Cutoff)
	}
	n.ok(command.UserDelete{Name: "alice"})
	n.ok(command.UserUpdate{User: account.User{Name: "admin", Hash: strings.ReplaceAll(testUser("").Hash, "x", "y")}})
	if _, d := n.Digest(); len(n.Accounts().Logouts) != 0 || d != recount(t, n.FSM) {
		t.Errorf("log-outs outlive their password, in the state or the digest: %v", n.Accounts().Logouts)
	}
}
