// Package accounts holds the handlers of /api/v1 for logins, tokens, users, roles and permissions. It
// starts no goroutines.
package accounts

import (
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin"
)

// API serves accounts. Its fields are required, and safe for concurrent use.
type API struct {
	// Accounts returns the present accounts, an immutable value.
	Accounts func() *account.Accounts
	Auth     *auth.Authority
	// Mode is the one in force on this node.
	Mode func() account.AuthMode
	// Now is the clock that Auth uses.
	Now func() time.Time
	// Namespaces lets a new permission be checked against the namespaces.
	Namespaces namespaceState
	// SignIn serves company sign-in.
	SignIn *signin.Service
}

// Endpoints returns all endpoints of the package.
func (a *API) Endpoints() []rest.Endpoint {
	read, write := request.AdminReads, request.AdminWrite
	return rest.Tagged("accounts", append(a.signInEndpoints(),
		rest.JSON(rest.Post("/login", "login", "Exchange a password for a token", request.Login), a.login),
		rest.JSON(rest.Post("/logout", "logout", "Revoke the login token that you send", request.UserWrite), logout),
		rest.JSON(rest.Get("/whoami", "whoami", "Get your roles and permissions", request.Shared), a.whoami),
		rest.JSON(rest.Put("/whoami/password", "changePassword", "Change your password; a new one revokes your tokens",
			request.UserWrite), a.changePassword),
		rest.JSON(rest.Get("/users", "listUsers", "List users", read), a.users),
		rest.JSON(rest.Post("/users", "createUser", "Create a user", write), a.createUser),
		rest.JSON(rest.Get("/users/fingerprints", "listFingerprints", "List fingerprints of the users' password hashes", read), a.fingerprints),
		rest.JSON(rest.Post("/users/import", "importUser", "Create a user, or set a password, from a bcrypt hash", write), a.importUser),
		rest.JSON(rest.Put("/user", "resetPassword", "Set another user's password", write), a.resetPassword),
		rest.JSON(rest.Delete("/user", "deleteUser", "Delete a user", write), a.deleteUser),
		rest.JSON(rest.Get("/roles", "listRoles", "List roles with users and permissions", read), a.roles),
		rest.JSON(rest.Put("/role", "grantRole", "Give a role to a user; ROLE_ADMIN makes an administrator", write), a.grantRole),
		rest.JSON(rest.Delete("/role", "revokeRole", "Take a role from a user, or delete it", write), a.revokeRole),
		rest.JSON(rest.Put("/permission", "addPermission", "Give a permission to a role", write), a.addPermission),
		rest.JSON(rest.Delete("/permission", "removePermission", "Take a permission away", write), removePermission),
		rest.JSON(rest.Get("/tokens", "listTokens", "List API tokens, without secrets", read), a.tokens),
		rest.JSON(rest.Post("/tokens", "createToken", "Create an API token or access key", write), a.createToken),
		rest.JSON(rest.Delete("/token", "revokeToken", "Revoke an API token", write), revokeToken),
	)...)
}

type credentials struct{ Body apiv1.Credentials }

func (a *API) login(c *rest.Call, in *credentials) (apiv1.Token, error) {
	if a.Accounts().Key == "" { // a new cluster has a leader a moment before it has admin
		return apiv1.Token{}, fmt.Errorf("%w: the cluster is making its first account", registry.ErrNotReady)
	}
	id, err := c.Authenticate(in.Body.User, in.Body.Password)
	if auth.Refused(err) && !c.Enforced() { // wrong credentials count as none, so there is no token
		return apiv1.Token{Identity: a.identity(c, auth.Identity{})}, nil
	}
	if err != nil {
		return apiv1.Token{}, err
	}
	return a.issue(c, id)
}

func (a *API) issue(c *rest.Call, id auth.Identity) (apiv1.Token, error) {
	expires := a.Now().Add(a.Auth.TokenTTL()).UTC().Truncate(time.Second)
	if t := a.Accounts().Token(id.APIToken()); t != nil && t.Expires < expires.UnixMilli() {
		expires = time.UnixMilli(t.Expires).UTC()
	}
	token, _, err := a.Auth.Issue(id)
	return apiv1.Token{Token: token, ExpiresAt: expires, Identity: a.identity(c, id)}, err
}

func (a *API) whoami(c *rest.Call, _ *struct{}) (apiv1.Identity, error) {
	return a.identity(c, c.Request.Caller), nil
}

func (a *API) identity(c *rest.Call, id auth.Identity) apiv1.Identity {
	accounts, name := a.Accounts(), id.Name
	out := apiv1.Identity{Auth: c.Enforced(), AuthMode: a.Mode().String(), User: name, Admin: c.Request.Anonymous.Covers(true), Roles: []string{}}
	if id.APIToken() != "" {
		out.Permissions = view.TokenPermissions(accounts.Token(id.APIToken()))
		return out
	}
	user := view.User(accounts, name)
	out.Source = user.Source
	out.Admin = out.Admin || user.Admin
	out.Roles = append(out.Roles, accounts.RolesOf(name)...)
	out.Permissions = view.Permissions(accounts, out.Roles...)
	return out
}

type passwordChange struct {
	DryRun bool `query:"dryRun" doc:"Only tell whether the password is new, and would end logins."`
	Body   apiv1.PasswordChange
}

// changePassword asks for the old password: a token alone does not show that its owner is present.
func (a *API) changePassword(c *rest.Call, in *passwordChange) (apiv1.PasswordResult, error) {
	name := c.Request.Caller.Name
	if name == "" {
		return apiv1.PasswordResult{}, rest.Errorf(apiv1.CodeConflict, "you are not logged in: log in, or name the user whose password you want to set")
	}
	if a.Accounts().Person(name) != nil {
		return apiv1.PasswordResult{}, rest.Errorf(apiv1.CodeConflict, "%s is a company account: change its password where the company keeps it", name)
	}
	id, err := c.Authenticate(name, in.Body.OldPassword)
	if auth.Refused(err) || id.APIToken() != "" || err == nil && id.Name != name { // not 401: the caller's token is still good
		err = &apiv1.Error{Code: apiv1.CodeForbidden, Field: "oldPassword", Cause: apiv1.CauseWrongOldPassword, Message: "the old password is wrong"}
	}
	if err != nil {
		return apiv1.PasswordResult{}, err
	}
	return a.setPassword(c, rest.Conditional{}, id.Name, in.Body.Password, in.DryRun)
}
