package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// right is one letter of a permission that a user has. Without a resource it is that of an administrator.
type right struct {
	user, resource string
	action         rune
}

func rightsIn(roles []apiv1.Role) map[right]bool {
	rights := map[right]bool{}
	for _, role := range roles {
		for _, user := range slices.Concat(role.Users, role.GroupUsers) {
			if role.Name == account.RoleAdmin {
				rights[right{user: user}] = true
			}
			for _, p := range role.Permissions {
				for _, action := range p.Action {
					rights[right{user, p.Resource, action}] = true
				}
			}
		}
	}
	return rights
}

// confirmWithdrawal warns and asks if remove, applied to a role, leaves some user with fewer rights.
func confirmWithdrawal(ctx context.Context, s *cli.Session, role string, remove func(*apiv1.Role)) error {
	roles, err := api.List[apiv1.Role](ctx, s.API, api.Path("roles"), nil)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(roles, func(r apiv1.Role) bool { return r.Name == role })
	if i < 0 {
		return nil
	}
	before := rightsIn(roles)
	remove(&roles[i])
	after := rightsIn(roles)
	var users []string
	for r := range before {
		if !after[r] && !after[right{user: r.user}] {
			users = append(users, r.user)
		}
	}
	if len(users) == 0 {
		return nil
	}
	slices.Sort(users)
	plans.WarnOfLostAccess(s, plans.LogInAs(slices.Compact(users)...), "unless their other permissions are enough", "first grant what they still need")
	return s.Confirm("Go on?")
}

// withoutUser takes a person from the directory in any spelling, as a node does.
func withoutUser(user string) func(*apiv1.Role) {
	return func(r *apiv1.Role) {
		r.Users = slices.DeleteFunc(r.Users, func(bound string) bool {
			samePerson := strings.HasPrefix(user, outside.PrefixLDAP) && outside.SubjectOf(bound) == outside.SubjectOf(user)
			return bound == user || samePerson
		})
	}
}

func withoutPermission(resource, action string) func(*apiv1.Role) {
	return func(r *apiv1.Role) {
		r.Permissions = slices.DeleteFunc(r.Permissions, func(p apiv1.Permission) bool { return p.Resource == resource && p.Action == action })
	}
}
