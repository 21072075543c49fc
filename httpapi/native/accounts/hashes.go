package accounts

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

func (a *API) fingerprints(_ *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.UserFingerprint], error) {
	accounts := a.Accounts()
	names := rest.Map(accounts.Users, func(u account.User) string { return u.Name })
	return rest.Paginate(*paging, slices.Values(names), rest.ByName, func(name string) apiv1.UserFingerprint {
		u, _ := accounts.User(name)
		return apiv1.UserFingerprint{User: name, Fingerprint: pwhash.Fingerprint(u.Hash)}
	})
}

// importUser may be repeated. It never takes a password away, so an administrator who can log in remains.
// The fingerprint is compared here and not in Apply, so a password that is set in the milliseconds between can be replaced.
// Login tokens are bound to the hash, so a deleted user who is imported with the same hash gets the unexpired ones back.
func (a *API) importUser(c *rest.Call, in *struct{ Body apiv1.ImportedUser }) (apiv1.Result, error) {
	body := in.Body
	if err := pwhash.Check(body.Hash); err != nil && (body.Hash != "" || body.Replaces != "") {
		return apiv1.Result{}, registry.Invalid("hash", "", err.Error())
	}
	user := account.User{Name: body.User, Hash: cmp.Or(body.Hash, account.NoPassword)}
	if err := account.ValidateUser(user); err != nil {
		return apiv1.Result{}, err
	}
	if err := c.Request.CatchUp(c); err != nil { // the password may just have been changed through another node
		return apiv1.Result{}, err
	}
	switch present, found := a.Accounts().User(user.Name); {
	case present == user:
		return apiv1.Result{}, nil
	case body.Replaces == "":
		return c.Commit(command.UserCreate{User: user})
	case !found:
		return apiv1.Result{}, registry.ErrUserNotFound
	case user.Name == c.Request.Caller.Name:
		return apiv1.Result{}, errOwnPassword
	case pwhash.Fingerprint(present.Hash) != body.Replaces:
		return apiv1.Result{}, rest.Errorf(apiv1.CodeConflict, "the user's password has changed since its fingerprint was read")
	}
	return c.Commit(command.UserUpdate{User: user})
}
