package account

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// NoPassword is the hash of a user who cannot log in yet. bcrypt never writes a `!`, so no password
// matches it, and yet a check takes as long as any other.
const NoPassword = "$2a$10$......................!!!!!!!!!!!!!!!!!!!!!!!!!!!!!!!"

// SetAdmin is a with RoleAdmin given to a user or taken away; a itself when that changes nothing.
// No such user: ErrUserNotFound. Taking it away is ErrInvalid unless another administrator has a password,
// or Init is yet to make one.
func (a *Accounts) SetAdmin(user string, admin bool) (*Accounts, error) {
	if _, found := a.User(user); !found {
		return a, registry.ErrUserNotFound
	}
	b := RoleBinding{RoleAdmin, user}
	switch {
	case admin:
		return a.bind(b)
	case !a.Has(user, RoleAdmin):
		return a, nil
	}
	next := *a
	next.Bindings = without(a.Bindings, b)
	if a.Key != "" && !slices.ContainsFunc(a.Users, func(u User) bool { return u.Hash != NoPassword && next.Has(u.Name, RoleAdmin) }) {
		return a, registry.Invalid("username", user, "is the last administrator: first give "+RoleAdmin+" to another user who has a password").Caused(registry.CauseLastAdministrator)
	}
	return &next, nil
}

// OrFirstUserOf is a itself if it has a signing key. Otherwise it is a with the key, the FirstUser and the log-outs of a
// cluster's accounts, if those have them. Releases up to 1.4.0 stored users without a key while accounts were off.
func (a *Accounts) OrFirstUserOf(live *Accounts) *Accounts {
	admin, _ := live.User(FirstUser)
	next, err := a.Init(live.Key, admin)
	if err != nil {
		return a
	}
	for _, logouts := range live.Logouts {
		if logouts.User == FirstUser {
			next.Logouts = with(without(next.Logouts, logouts), logouts)
		}
	}
	return next
}
