package accounts

import (
	"cmp"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/internal/passwords"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func (a *API) users(_ *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.User], error) {
	accounts := a.Accounts()
	names := rest.Map(accounts.Users, func(u account.User) string { return u.Name })
	return rest.Paginate(*paging, slices.Values(names), rest.ByName, func(name string) apiv1.User {
		user := view.User(accounts, name)
		user.Tag = tag.User(accounts, name)
		return user
	})
}

// hashed validates an account and hashes its password, which may wait for its turn.
func (a *API) hashed(c *rest.Call, name, password string) (account.User, error) {
	hash, err := a.Auth.Hash(c, password)
	user := account.User{Name: name, Hash: hash}
	return user, cmp.Or(err, account.ValidateUser(user))
}

func (a *API) createUser(c *rest.Call, in *credentials) (apiv1.Result, error) {
	user, err := a.hashed(c, in.Body.User, in.Body.Password)
	if err != nil {
		return apiv1.Result{}, err
	}
	return c.Commit(command.UserCreate{User: user})
}

func (a *API) setPassword(c *rest.Call, cond rest.Conditional, name, password string, dryRun bool) (out apiv1.PasswordResult, err error) {
	user, err := a.hashed(c, name, password)
	if err != nil {
		return out, err
	}
	unchanged, err := passwords.IsPresent(c.Request, a.Accounts, name, password)
	if err != nil {
		return out, err
	}
	if unchanged { // also after a dry run, because the caller has learned the password
		c.Audit("user.password.unchanged", name, nil, nil, nil)
		return out, nil
	}
	present, found := a.Accounts().User(name)
	out.EndsLogins = found && present.Hash != account.NoPassword
	if dryRun {
		_, err = a.Accounts().SetUser(user)
		c.Audit("user.password.dry-run", name, nil, nil, err)
		out.Changed = err == nil
		return out, err
	}
	out.Result, err = cond.Commit(c, command.UserUpdate{User: user})
	return out, err
}

// UserRef selects a user.
type UserRef struct {
	User string `query:"user" required:"true" example:"alice"`
}

type passwordReset struct {
	UserRef
	rest.Conditional
	DryRun bool `query:"dryRun" doc:"Only tell whether the password is new, and would end logins."`
	Body   apiv1.Password
}

var errOwnPassword = rest.Errorf(apiv1.CodeForbidden, "changing your own password needs the old one: use PUT %s/whoami/password", apiv1.Prefix)

func (a *API) resetPassword(c *rest.Call, in *passwordReset) (apiv1.PasswordResult, error) {
	if in.User == c.Request.Caller.Name && c.Enforced() {
		return apiv1.PasswordResult{}, errOwnPassword
	}
	return a.setPassword(c, in.Conditional, in.User, in.Body.Password, in.DryRun)
}

func (a *API) roles(_ *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.Role], error) {
	accounts := a.Accounts()
	names := rest.Map(accounts.Bindings, func(b account.RoleBinding) string { return b.Role })
	for _, p := range accounts.Permissions { // they outlive the last user of their role
		names = append(names, p.Role)
	}
	for _, p := range accounts.People {
		names = append(names, p.Roles...)
	}
	groups := a.SignIn.GroupsByRole()
	names = slices.AppendSeq(names, maps.Keys(groups))
	slices.Sort(names)
	return rest.Paginate(*paging, slices.Values(slices.Compact(names)), rest.ByName, func(name string) apiv1.Role {
		role := view.Role(accounts, name)
		role.Groups = groups[name]
		return role
	})
}

type grant struct {
	Role string `query:"role" required:"true" example:"developers"`
	UserRef
	Subject string `query:"subject" maxLength:"255" doc:"The person's subject in OpenID Connect, for a user who has not signed in yet."`
}

func (a *API) grantRole(c *rest.Call, in *grant) (apiv1.Result, error) {
	if in.Subject != "" {
		cmd, err := a.SignIn.BindSubject(account.RoleBinding{Role: in.Role, User: in.User}, in.Subject)
		if err != nil {
			return apiv1.Result{}, err
		}
		return c.Commit(cmd)
	}
	if in.Role == account.RoleAdmin {
		return c.Commit(command.AdminSet{User: in.User, Admin: true})
	}
	return c.Commit(command.RoleAdd{Binding: account.RoleBinding{Role: in.Role, User: in.User}})
}
