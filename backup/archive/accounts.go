package archive

import (
	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
)

// Side is a backup, or the cluster into which it is restored.
type Side struct {
	Accounts *account.Accounts
	Globals  codec.Globals
}

// onlyFirstUser reports whether nobody has added to the accounts that a cluster makes for itself.
func (s Side) onlyFirstUser() bool {
	a := s.Accounts
	onlyAdmin := len(a.Users) == 1 && a.Users[0].Name == account.FirstUser
	return onlyAdmin && len(a.Tokens)+len(a.Permissions) == 0 && s.Globals.Level >= command.LevelAuthMode
}

// unused reports whether the accounts are as a cluster without --auth has made them. Nobody may have noted that password.
func (s Side) unused() bool {
	return s.onlyFirstUser() && auth.IsGenerated(s.Accounts.Users[0].Hash) && s.Globals.AuthMode != account.AuthOn
}

// KeepsAccounts reports whether a restore leaves the cluster its accounts without being asked to. It does so if
// the backup is from before anybody used accounts, since the operators would be locked out. A rebuilt cluster, whose own
// accounts are unused too, takes the backup's: running clients may have logged in with them.
func KeepsAccounts(backup, live Side) bool {
	switch {
	case live.Accounts.Key == "":
		return false
	case backup.Accounts.Key == "": // Apply leaves the cluster its key and its first user
		return len(backup.Accounts.Users) == 0 || !live.onlyFirstUser()
	}
	return backup.unused() && !live.unused()
}
