package archive

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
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

// IsOwn reports whether a backup is of the cluster itself, or of one from which recoveries have made it.
func IsOwn(backup, live string) bool { return lineage.Of(backup).Origin == lineage.Of(live).Origin }

// KeepsDrafts reports whether Apply leaves the cluster its drafts.
func KeepsDrafts(backup, live Contents) bool {
	return live.Level >= command.LevelKeptDrafts && IsOwn(backup.ClusterID, live.ClusterID)
}

// KeepsAccounts reports whether a restore leaves the cluster its accounts. Unless the caller has chosen, it does so with
// the cluster's own backup, and with one from before anybody used accounts, since the operators would be locked out. A rebuilt cluster,
// whose own accounts are unused too, takes the backup's: running clients may have logged in with them.
func KeepsAccounts(backup, live Side, want apiv1.RestoreOptions) bool {
	chosen := want.KeepAccounts != nil
	switch {
	case chosen && *want.KeepAccounts:
		return true
	case !chosen && !want.Exact && IsOwn(backup.Globals.ClusterID, live.Globals.ClusterID):
		return true
	case live.Accounts.Key == "":
		return false
	case backup.Accounts.Key == "": // Apply leaves the cluster its key and its first user
		return len(backup.Accounts.Users) == 0 || !live.onlyFirstUser()
	}
	return !chosen && backup.unused() && !live.unused()
}
