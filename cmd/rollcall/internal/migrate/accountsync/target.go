package accountsync

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// ReasonPrefix begins the reason of each change that an import makes.
const ReasonPrefix = "import from "

// Target is rollcall's accounts.
type Target struct {
	// Enforced says that applications need accounts.
	Enforced bool
	// directory says that people sign in through LDAP.
	directory bool
	// doubts has the directory users of Nacos who are not known to be able to log in.
	doubts map[string]doubt
	users  map[string]*targetUser
	roles  map[string]targetRole
}

type targetUser struct {
	admin, noPassword bool
	// source is set for a person who signs in elsewhere, and can have no password.
	source     string
	groupRoles []string
	// placeholder marks a user who is stored with a random password.
	placeholder bool
	fingerprint string
	roles       []string // without the administrator's
}

type targetRole struct {
	users []string
	// grouped says that a group is mapped to the role, or has given it to somebody.
	grouped     bool
	permissions []account.Permission
}

func (r targetRole) held() bool { return len(r.users) > 0 || r.grouped }

// ReadTarget needs an administrator. It gives the directory users of from the spelling that they have in rollcall.
func ReadTarget(ctx context.Context, c *api.Client, from *Source) (*Target, error) {
	// These come first, so that a password that is set meanwhile fails the step that would replace it.
	fingerprints, err := api.List[apiv1.UserFingerprint](ctx, c, api.Path("users", "fingerprints"), nil)
	if err != nil {
		return nil, err
	}
	users, err := api.List[apiv1.User](ctx, c, api.Path("users"), nil)
	if err != nil {
		return nil, err
	}
	roles, err := api.List[apiv1.Role](ctx, c, api.Path("roles"), nil)
	if err != nil {
		return nil, err
	}
	t := newTarget(users, fingerprints, roles)
	if t.Enforced, err = Enforced(ctx, c); err != nil {
		return nil, err
	}
	signIn, err := c.SignIn(ctx)
	if err != nil {
		return nil, err
	}
	t.directory = signIn.LDAP
	from.spellAs(users)
	if err := t.lookUpPeople(ctx, c, from); err != nil {
		return nil, err
	}
	return t, t.findPlaceholders(ctx, c, from)
}

// Enforced reports whether applications need accounts. They run on other machines, even if this command does not.
func Enforced(ctx context.Context, c *api.Client) (bool, error) {
	caller, err := c.Whoami(ctx)
	return caller.Auth || caller.AuthMode == account.AuthRemote.String(), err
}

func newTarget(users []apiv1.User, fingerprints []apiv1.UserFingerprint, roles []apiv1.Role) *Target {
	t := &Target{users: map[string]*targetUser{}, roles: map[string]targetRole{}}
	for _, u := range users {
		t.users[u.Name] = &targetUser{
			noPassword: u.NoPassword, source: u.Source, groupRoles: u.GroupRoles, roles: without(u.Roles, []string{account.RoleAdmin}),
			admin: u.Admin && (u.Source == "" || slices.Contains(u.Roles, account.RoleAdmin)), // what groups give is no part of an import
		}
	}
	for _, f := range fingerprints {
		if u := t.users[f.User]; u != nil {
			u.fingerprint = f.Fingerprint
		}
	}
	for _, r := range roles {
		role := targetRole{users: r.Users, grouped: len(r.Groups)+len(r.GroupUsers) > 0}
		for _, p := range r.Permissions {
			role.permissions = append(role.permissions, account.Permission(p))
		}
		t.roles[r.Name] = role
	}
	return t
}

// findPlaceholders finds the users to whom the import of an early release gave a random password.
// Only the audit log tells them from others, and it can have gaps, so a user with a role is not completed unasked.
func (t *Target) findPlaceholders(ctx context.Context, c *api.Client, from *Source) error {
	undecided := map[string]*targetUser{}
	for name, u := range t.users {
		if !u.noPassword && !u.admin && from.Has(name) && !(pair{from, t}).samePassword(name) {
			undecided[name] = u
		}
	}
	for query := api.Query("action", "user.", "limit", "1000"); len(undecided) > 0; {
		var page apiv1.AuditFeed
		if err := c.Get(ctx, api.Path("audit"), query, &page); err != nil || len(page.Unanswered) > 0 {
			return err
		}
		for _, r := range page.Items { // newest first
			if u := undecided[r.Target]; u != nil && r.Outcome != "refused" {
				u.placeholder = r.Outcome == "ok" && r.Request == "POST "+api.Path("users") && strings.HasPrefix(r.Reason, ReasonPrefix)
				u.noPassword = u.placeholder && len(u.roles) == 0
				delete(undecided, r.Target)
			}
		}
		if query.Set("cursor", page.Next); page.Next == "" {
			break
		}
	}
	return nil
}

func (t *Target) rightsOf(roles ...string) rights {
	var all []account.Permission
	for _, name := range roles {
		all = append(all, t.roles[name].permissions...)
	}
	return rightsOf(all...)
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) })
}

// IsAdmin reports whether a user is an administrator in rollcall.
func (t *Target) IsAdmin(name string) bool { return t.users[name] != nil && t.users[name].admin }

// Has reports whether rollcall has a user.
func (t *Target) Has(name string) bool { return t.users[name] != nil }

func (t *Target) unbind(role, user string) {
	u, r := t.users[user], t.roles[role]
	u.roles, r.users = without(u.roles, []string{role}), without(r.users, []string{user})
	t.roles[role] = r
}
