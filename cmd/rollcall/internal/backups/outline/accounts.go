package outline

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// Credentials are what a restore would do to the accounts. The lists are sorted.
type Credentials struct {
	// Users are those that the cluster lacks, Passwords the users who would get an earlier one, and Tokens the valid API
	// tokens that would work again.
	Users, Passwords, Tokens []string
	// Restricted are the users who would be deleted, or lose a role or one of its permissions.
	Restricted []string
	// KeepsKey says that the cluster has replaced the backup's signing key, and SharesKey that it would have another cluster's.
	KeepsKey, SharesKey bool
	// EndsKey says that the cluster's present key would no longer be accepted.
	EndsKey bool
	// OldAccessKeys are the valid access keys that would derive from a replaced signing key.
	OldAccessKeys []string
}

// addAccount leaves the signing keys out of the sum, because a restore does not simply replace them.
func (o *Outline) addAccount(r *codec.Record, text string) {
	a := &o.credentials
	switch r.Kind {
	case codec.RecordAuthKey:
		a.Key = strings.Clone(r.AuthKey)
		return
	case codec.RecordKeyRing:
		a.Keys = r.KeyRing.Clone()
		return
	case codec.RecordUser:
		a.Users = append(a.Users, r.User.Clone())
	case codec.RecordBinding:
		a.Bindings = append(a.Bindings, r.Binding.Clone())
	case codec.RecordPermission:
		a.Permissions = append(a.Permissions, r.Permission.Clone())
	case codec.RecordAPIToken:
		a.Tokens = append(a.Tokens, r.APIToken.Clone())
	}
	o.accounts.Add(state.HashOf([]byte(text)))
}

// LacksSigningKey is true for a backup of a release up to 1.4.0 that had accounts off.
func (o *Outline) LacksSigningKey() bool { return o.credentials.Key == "" }

func (o *Outline) side() archive.Side {
	return archive.Side{Accounts: &o.credentials, Globals: o.globals}
}

func (c *comparison) accounts(saved *account.Accounts) {
	live := &c.live.credentials
	next := rotation.Restored(saved, live)
	c.other("accounts", c.live.accounts != c.backup.accounts || next.Key != live.Key)
	r := &c.Credentials
	r.KeepsKey = next.Key != saved.Key
	r.SharesKey = !r.KeepsKey && !c.sameOrigin
	givenUp, found := next.Keys.Find(keyring.PrintOf(live.Key))
	r.EndsKey = found && !givenUp.Accepted(c.NowMs)
	for _, u := range next.Users {
		if present, found := live.User(u.Name); !found {
			r.Users = append(r.Users, u.Name)
		} else if present.Hash != u.Hash && u.Hash != account.NoPassword {
			r.Passwords = append(r.Passwords, u.Name)
		}
	}
	r.Restricted = restricted(live, next)
	c.LostTokens = c.onlyIn(live, next)
	r.Tokens = c.onlyIn(next, live)
	for _, s := range next.Keys.Secrets {
		if t := next.Token(s.Name); t != nil && t.Expires > c.NowMs {
			r.OldAccessKeys = append(r.OldAccessKeys, s.Name)
		}
	}
}

func restricted(live, next *account.Accounts) (users []string) {
	for _, b := range live.Bindings {
		kept := next.PermissionsOf(b.Role)
		narrowed := slices.ContainsFunc(live.PermissionsOf(b.Role), func(p account.Permission) bool { return !slices.Contains(kept, p) })
		loses := narrowed || !next.Has(b.User, b.Role)
		if loses && !next.Has(b.User, account.RoleAdmin) {
			users = append(users, b.User)
		}
	}
	slices.Sort(users)
	return slices.Compact(users)
}

// onlyIn names the valid API tokens of a whose secrets b would refuse.
func (c *comparison) onlyIn(a, b *account.Accounts) (names []string) {
	for _, t := range a.Tokens {
		other := b.Token(t.Name)
		same := other != nil && other.Verifier == t.Verifier
		if same && t.Signs {
			same = a.Keys.SecretOf(a.Key, t.Name, t.Verifier) == b.Keys.SecretOf(b.Key, t.Name, t.Verifier)
		}
		if !same && t.Expires > c.NowMs {
			names = append(names, t.Name)
		}
	}
	return names
}
