package archive

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Revived lists the credentials and rights that work after the restore but not in the cluster now.
type Revived = apiv1.RevivedAccounts

// Revived compares the accounts of the backup with those of the cluster. It is nil when the restore
// gives nobody more access. What has expired at now does not count.
func (p *Plan) Revived(now time.Time) *Revived {
	restored := p.file.found.accounts.OrFirstUserOf(p.live)
	if p.KeepsAccounts || restored.Key == "" {
		return nil
	}
	return revived(p.live, restored, now)
}

// accountSet collects the accounts among the records of a snapshot.
type accountSet struct{ account.Accounts }

func (a *accountSet) add(r record) error {
	if !isAccount(r.kind) {
		return nil
	}
	decoded, err := r.decode()
	switch decoded.Kind {
	case codec.RecordAuthKey:
		a.Key = decoded.AuthKey
	case codec.RecordUser:
		a.Users = append(a.Users, decoded.User)
	case codec.RecordBinding:
		a.Bindings = append(a.Bindings, decoded.Binding)
	case codec.RecordPermission:
		a.Permissions = append(a.Permissions, decoded.Permission)
	case codec.RecordAPIToken:
		a.Tokens = append(a.Tokens, decoded.APIToken)
	case codec.RecordLogouts:
		a.Logouts = append(a.Logouts, decoded.Logouts)
	case codec.RecordPerson:
		a.People = append(a.People, decoded.Person)
	}
	return err
}

func revived(live, restored *account.Accounts, now time.Time) *Revived {
	var r Revived
	for _, user := range restored.Users {
		switch present, found := live.User(user.Name); {
		case !found:
			r.Users = append(r.Users, user.Name)
		case present.Hash != user.Hash:
			r.Passwords = append(r.Passwords, user.Name)
		case stampOf(live, user.Name) != stampOf(restored, user.Name),
			undoesLogout(logoutsOf(live, user.Name), logoutsOf(restored, user.Name), now.Unix()):
			r.Logins = append(r.Logins, user.Name)
		}
	}
	for _, token := range restored.Tokens {
		expired := token.Expires <= now.UnixMilli()
		if present := live.Token(token.Name); !expired && (present == nil || present.Verifier != token.Verifier) {
			r.Tokens = append(r.Tokens, token.Name)
		}
	}
	for _, b := range restored.Bindings {
		if !live.Has(b.User, b.Role) {
			r.Roles = append(r.Roles, b.Role+" of "+b.User)
		}
	}
	for _, p := range restored.People {
		for _, role := range p.Roles {
			if !live.Holds(p.User, role) && !restored.Has(p.User, role) {
				r.Roles = append(r.Roles, role+" of "+p.User)
			}
		}
	}
	for _, p := range restored.Permissions {
		if _, found := slices.BinarySearchFunc(live.Permissions, p, account.Permission.Compare); !found {
			r.Permissions = append(r.Permissions, p.Action+" on "+p.Resource+" for "+p.Role)
		}
	}
	if len(r.Users)+len(r.Passwords)+len(r.Logins)+len(r.Tokens)+len(r.Roles)+len(r.Permissions) == 0 {
		return nil
	}
	return &r
}

// stampOf is what the login tokens of an outside identity are bound to, "" for a local user.
func stampOf(a *account.Accounts, user string) string {
	if p := a.Person(user); p != nil {
		return p.Stamp
	}
	return ""
}

func logoutsOf(a *account.Accounts, user string) *account.Logouts {
	none := &account.Logouts{User: user}
	if i, found := slices.BinarySearchFunc(a.Logouts, none, (*account.Logouts).Compare); found {
		return a.Logouts[i]
	}
	return none
}

// undoesLogout reports whether live revokes a login token that restored accepts at now, in seconds.
func undoesLogout(live, restored *account.Logouts, now int64) bool {
	dead := max(now, restored.Cutoff)
	return live.Cutoff > dead || slices.ContainsFunc(live.Logins, func(l account.Login) bool {
		return l.Expires > dead && !slices.Contains(restored.Logins, l)
	})
}
