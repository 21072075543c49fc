// Package passwords tells a new password from the present one, for all routes that set one. Each hash has a new salt, and
// a new hash ends all logins, so a route proposes nothing for the present password. It starts no goroutines.
package passwords

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

// turn limits the comparisons to one core.
var turn = make(chan struct{}, 1)

// IsPresent reports whether a user has the password, after every change that was acknowledged before the call. It blocks.
//
// Call it only when nothing else can refuse the change, or it lets the caller try passwords. Do not propose the present
// hash instead of nothing: that would undo a change made meanwhile, and revive the logins that it has ended.
func IsPresent(r *request.Context, accounts func() *account.Accounts, name, password string) (bool, error) {
	ctx := r.Context()
	if err := r.CatchUp(ctx); err != nil {
		return false, err
	}
	user, _ := accounts().User(name) // the empty hash of an unknown user matches nothing
	select {
	case turn <- struct{}{}:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	defer func() { <-turn }()
	return pwhash.Matches(user.Hash, password), nil
}
