package permcheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// Bypass is a user who may draft some configuration and also publish it, so that no review binds them.
type Bypass struct {
	User           string
	Draft, Publish apiv1.Permission
}

func (b Bypass) String() string {
	return fmt.Sprintf("%s may draft %q through the role %s, but needs no approval where the role %s has %s on %q",
		b.User, b.Draft.Resource, b.Draft.Role, b.Publish.Role, b.Publish.Action, b.Publish.Resource)
}

// Bypasses lists one Bypass for each such user, by name.
func Bypasses(roles []apiv1.Role) (all []Bypass) {
	held := map[string][]apiv1.Permission{}
	for _, role := range roles {
		for _, user := range slices.Concat(role.Users, role.GroupUsers) {
			held[user] = append(held[user], role.Permissions...)
		}
	}
	for user, permissions := range held {
		for _, drafts := range permissions {
			if !strings.Contains(drafts.Action, "d") {
				continue
			}
			i := slices.IndexFunc(permissions, func(p apiv1.Permission) bool {
				return strings.Contains(p.Action, "w") && ShareConfig(drafts.Resource, p.Resource)
			})
			if i >= 0 {
				all = append(all, Bypass{user, drafts, permissions[i]})
				break
			}
		}
	}
	slices.SortFunc(all, func(a, b Bypass) int { return strings.Compare(a.User, b.User) })
	return all
}

// ShareConfig reports whether the resources of two permissions cover some configuration together. For one that does not
// spell out namespace, group and name, it may also be true if they do not.
func ShareConfig(a, b string) bool {
	if strings.Contains(a, services.prefix) || strings.Contains(b, services.prefix) {
		return false
	}
	first, second := partsOf(a), partsOf(b)
	if len(first) < 3 || len(second) < 3 {
		return wildcard.Overlap(strings.Join(first, ":"), strings.Join(second, ":"))
	}
	for i := range first {
		if !wildcard.Overlap(first[i], second[i]) {
			return false
		}
	}
	return wildcard.Overlap(first[2], configs.prefix+"*") && wildcard.Overlap(second[2], configs.prefix+"*")
}

// partsOf cuts a resource into namespace, group and name. A star at its end stands for the parts that are missing.
func partsOf(resource string) []string {
	parts := strings.SplitN(resource, ":", 3)
	parts[0] = spelled(parts[0])
	for len(parts) < 3 && parts[len(parts)-1] == "*" {
		parts = append(parts, "*")
	}
	return parts
}
