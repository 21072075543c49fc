package view

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// User describes an account without its password hash.
func User(a *account.Accounts, name string) apiv1.User {
	user := apiv1.User{Name: name, Admin: a.Holds(name, account.RoleAdmin), Roles: []string{}}
	stored, _ := a.User(name)
	user.NoPassword = stored.Hash == account.NoPassword
	if p := a.Person(name); p != nil {
		user.Source, user.GroupRoles = outside.Source(p.Issuer), p.Roles
		if user.Source == apiv1.SourceOIDC {
			user.Issuer, user.Subject = p.Issuer, p.Subject
		}
	}
	for _, b := range a.Bindings {
		if b.User == name {
			user.Roles = append(user.Roles, b.Role)
		}
	}
	return user
}

// Role describes a role with its users and permissions.
func Role(a *account.Accounts, name string) apiv1.Role {
	role := apiv1.Role{Name: name, Users: []string{}, Permissions: Permissions(a, name)}
	for _, b := range a.Bindings {
		if b.Role == name {
			role.Users = append(role.Users, b.User)
		}
	}
	for _, p := range a.People {
		if slices.Contains(p.Roles, name) {
			role.GroupUsers = append(role.GroupUsers, p.User)
		}
	}
	return role
}

// Permissions lists the permissions of roles.
func Permissions(a *account.Accounts, roles ...string) []apiv1.Permission {
	all := []apiv1.Permission{}
	for _, role := range roles {
		for _, p := range a.PermissionsOf(role) {
			all = append(all, apiv1.Permission(p))
		}
	}
	return all
}

// APIToken describes an API token without its verifier.
func APIToken(t *account.APIToken) apiv1.APIToken {
	spec := apiv1.APITokenSpec{Name: t.Name, Kind: apiv1.KindBearer, Namespaces: t.Namespaces, Action: cmp.Or(t.Action, apiv1.NoAction)}
	spec.ConfigAction = t.ConfigAction
	if t.Signs {
		spec.Kind = apiv1.KindAccessKey
	}
	return apiv1.APIToken{APITokenSpec: spec, CreatedAt: apiv1.Time(t.Created), ExpiresAt: apiv1.Time(t.Expires)}
}

// TokenPermissions lists the rights of an API token as permissions without a role; nil has none.
func TokenPermissions(t *account.APIToken) []apiv1.Permission {
	all := []apiv1.Permission{}
	if t != nil {
		for _, id := range t.Namespaces {
			if t.Action != "" {
				all = append(all, apiv1.Permission{Resource: id + ":*:naming/*", Action: t.Action})
			}
			if t.ConfigAction != "" {
				all = append(all, apiv1.Permission{Resource: id + ":*:config/*", Action: t.ConfigAction})
			}
		}
	}
	return all
}
