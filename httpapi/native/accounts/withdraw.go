package accounts

import (
	"errors"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/signin"
)

type userDeletion struct {
	UserRef
	rest.Conditional
}

func (a *API) deleteUser(c *rest.Call, in *userDeletion) (apiv1.Withdrawn, error) {
	before, user := a.Accounts(), a.SignIn.StoredName(in.User)
	result, err := in.Commit(c, command.UserDelete{Name: in.User})
	if errors.Is(err, registry.ErrInvalid) && a.Accounts().Has(in.User, account.RoleAdmin) {
		err = registry.Invalid("user", in.User, "is an administrator: take "+account.RoleAdmin+" away first").Caused(registry.CauseAdministrator)
	}
	if err != nil {
		return apiv1.Withdrawn{}, err
	}
	others := a.SignIn.Namesakes(c, before, user)
	if !result.Changed && len(others.Same) > 0 {
		return apiv1.Withdrawn{}, misnamed(apiv1.CodeConflict, in.User, others.Same)
	}
	return apiv1.Withdrawn{Result: result, Warning: stillOpen("access", others)}, nil
}

type revocation struct {
	Role string `query:"role" required:"true" example:"developers"`
	User string `query:"user" doc:"Without it the role is deleted, with its permissions."`
}

func (a *API) revokeRole(c *rest.Call, in *revocation) (out apiv1.Withdrawn, err error) {
	if in.Role == account.RoleAdmin && in.User != "" {
		out.Result, err = c.Commit(command.AdminSet{User: in.User, Admin: false})
	} else {
		out.Result, err = c.Commit(command.RoleRemove{Binding: account.RoleBinding(*in)})
	}
	if in.User == "" || err != nil && !errors.Is(err, registry.ErrUserNotFound) {
		return out, err
	}
	accounts, user := a.Accounts(), a.SignIn.StoredName(in.User)
	_, exists := accounts.User(user)
	others := a.SignIn.Namesakes(c, accounts, user)
	switch {
	case err != nil && len(others.Same) > 0:
		return out, misnamed(apiv1.CodeNotFound, in.User, others.Same)
	case !out.Changed && !exists && len(others.Same) > 0:
		return out, misnamed(apiv1.CodeConflict, in.User, others.Same)
	}
	lacks := func(user string) bool { return !accounts.Holds(user, in.Role) }
	others.Same, others.Similar = slices.DeleteFunc(others.Same, lacks), slices.DeleteFunc(others.Similar, lacks)
	out.Warning = stillOpen("the role "+in.Role, others)
	return out, err
}

// misnamed is mostly a conflict, because scripts take 404 for a deletion that has already happened.
func misnamed(code, user string, meant []string) error {
	return rest.Errorf(code, "there is no user %.128q, so nothing was changed: did you mean %s?", user, strings.Join(meant, " or "))
}

// stillOpen is "" if no other account keeps what was taken.
func stillOpen(what string, others signin.Namesakes) string {
	var parts []string
	if names := slices.Concat(others.Same, others.Similar); len(names) > 0 {
		parts = append(parts, "the same person may still have "+what+" as "+strings.Join(names, ", "))
	}
	if others.Unsure {
		parts = append(parts, "the directory cannot tell whether the person has accounts under other names: check the list of users")
	}
	return strings.Join(parts, "; ")
}
