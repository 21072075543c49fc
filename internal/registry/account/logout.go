package account

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MaxLogouts bounds the revoked login tokens that are listed for one user.
const MaxLogouts = 256

// Login identifies one login token. Expires is in seconds since 1970, as in the token.
type Login struct {
	Expires int64
	ID      uint64
}

// Compare orders by expiry, then by id.
func (l Login) Compare(o Login) int {
	return cmp.Or(cmp.Compare(l.Expires, o.Expires), cmp.Compare(l.ID, o.ID))
}

// Logouts are the revoked login tokens of one user. A value is immutable.
type Logouts struct {
	User string
	// Cutoff revokes every token that expires at or before it. The oldest entry of a full list
	// becomes the cutoff, so the list is bounded without a clock and never forgets a revocation.
	Cutoff int64
	// Logins are sorted.
	Logins []Login
}

// Compare orders by user.
func (l *Logouts) Compare(o *Logouts) int { return strings.Compare(l.User, o.User) }

// ValidateLogouts checks a record from a snapshot against the users of a.
func (a *Accounts) ValidateLogouts(l *Logouts) error {
	if _, found := a.User(l.User); !found {
		return fmt.Errorf("log-outs of user %q, who does not exist", l.User)
	}
	if len(l.Logins) > MaxLogouts || !slices.IsSortedFunc(l.Logins, Login.Compare) {
		return fmt.Errorf("log-outs of user %q are unsorted or more than %d", l.User, MaxLogouts)
	}
	return nil
}

func (a *Accounts) logoutsOf(user string) Logouts {
	byUser := func(l *Logouts, user string) int { return strings.Compare(l.User, user) }
	if i, found := slices.BinarySearchFunc(a.Logouts, user, byUser); found {
		return *a.Logouts[i]
	}
	return Logouts{User: user}
}

// LoggedOut reports whether a login token of a user is revoked.
func (a *Accounts) LoggedOut(user string, login Login) bool {
	l := a.logoutsOf(user)
	_, listed := slices.BinarySearchFunc(l.Logins, login, Login.Compare)
	return listed || login.Expires <= l.Cutoff
}

// LogOut returns a with one login token revoked; a itself when it is revoked already or its user
// is gone.
func (a *Accounts) LogOut(user string, login Login) *Accounts {
	u, found := a.User(user)
	if !found || a.LoggedOut(user, login) {
		return a
	}
	l := a.logoutsOf(u.Name)
	if l.Logins = with(l.Logins, login); len(l.Logins) > MaxLogouts {
		l.Cutoff, l.Logins = l.Logins[0].Expires, l.Logins[1:]
	}
	next := *a
	next.Logouts = with(without(a.Logouts, &l), &l)
	return &next
}
