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

// unused reports whether the accounts are as a cluster without --auth has made them. Nobody may have noted that password.
func (s Side) unused() bool {
	a := s.Accounts
	onlyAdmin := len(a.Users) == 1 && auth.IsGenerated(a.Users[0].Hash) && len(a.Tokens)+len(a.Permissions) == 0
	return onlyAdmin && s.Globals.Level >= command.LevelAuthMode && s.Globals.AuthMode != account.AuthOn
}

// KeepsAccounts reports whether a restore leaves the cluster its accounts without being asked to. It does so if
// the backup is from before anybody used accounts, since the operators would be locked out. A rebuilt cluster, whose own
// accounts are unused too, takes the backup's: running clients may have logged in with them.
func KeepsAccounts(backup, live Side) bool {
	switch {
	case live.Accounts.Key == "":
		return false
	case live.unused():
		return len(backup.Accounts.Users) == 0
	}
	return backup.Accounts.Key == "" || backup.unused()
}
