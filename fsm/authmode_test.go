package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func richAuthMode(t testing.TB) *node {
	n := richDiscards(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelAuthMode}, command.AuthModeSet{Mode: account.AuthOn}))
	return n
}

// keylessBackup has the users ann and admin, but no signing key and no administrator.
func keylessBackup(t *testing.T) []byte {
	n := newNode(t)
	other := testUser("admin")
	other.Hash = account.NoPassword
	n.all(command.ClusterInit{ClusterID: "open"}, command.UserCreate{User: testUser("ann")}, command.UserCreate{User: other})
	return save(t, n.FSM)
}

func TestLevels_AuthMode(t *testing.T) {
	fromLevel(t, command.LevelAuthMode, "the decision on logins is stored", func(n *node) bool {
		return n.do(command.AuthModeSet{Mode: account.AuthOff}).Err == nil && n.AuthMode() == account.AuthOff
	})
	fromLevel(t, command.LevelAuthMode, "a backup without a signing key leaves the administrator", func(n *node) bool {
		n.ok(command.AuthInit{Key: keyOf("a"), Admin: testUser("admin")})
		login := account.Login{Expires: 7}
		n.ok(command.Logout{User: "admin", Login: login})
		n.restoreExactly(keylessBackup(t))
		a := n.Accounts()
		if _, restored := a.User("ann"); !restored {
			t.Error("the backup's user is missing")
		}
		admin, _ := a.User("admin")
		return a.Key == keyOf("a") && admin == testUser("admin") && a.Has("admin", account.RoleAdmin) && a.LoggedOut("admin", login)
	})
}

func TestAuthMode_CannotBeUnset(t *testing.T) {
	n := richAuthMode(t)
	n.refused(command.AuthModeSet{}, registry.ErrInvalid)
	if n.AuthMode() != account.AuthOn {
		t.Errorf("the mode is %q", n.AuthMode())
	}
}

func TestAuthMode_NoRestoreChangesIt(t *testing.T) {
	n := keyed(t, "own", "a")
	undecided := save(t, n.FSM)
	n.ok(command.AuthModeSet{Mode: account.AuthOff})
	open := save(t, n.FSM)
	n.ok(command.AuthModeSet{Mode: account.AuthOn})
	for name, backup := range map[string][]byte{"undecided": undecided, "open": open, "keyless": keylessBackup(t)} {
		n.restoreExactly(backup)
		if n.AuthMode() != account.AuthOn {
			t.Errorf("after the %s backup, the mode is %q", name, n.AuthMode())
		}
	}
}
