package accounts

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// searches reports whether a list has the filters that came with Nacos 2.
func searches(r *request.Context) bool { return r.V1Compat2 || r.V3 }

// nameFilter selects the names that a parameter asks for, or all without it. Since Nacos 2,
// search=blur makes `*` a wildcard.
func nameFilter(r *request.Context, parameter string) func(name string) bool {
	wanted := r.Optional(parameter, "")
	blur := searches(r) && strings.EqualFold(r.Optional("search", ""), "blur")
	return func(name string) bool { return wanted == "" || name == wanted || blur && wildcard.Match(wanted, name) }
}

// matching copies the items that pass; lists of accounts are shared.
func matching[T any](list []T, passes func(T) bool) (kept []T) {
	for _, item := range list {
		if passes(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// hasPermission tells whether granting a permission would repeat one that the role has.
func (h *Accounts) hasPermission(r *request.Context) error {
	asked, err := permissionForm(r)
	if err != nil {
		return err
	}
	return envelope.Data(r, slices.ContainsFunc(h.Reader.Accounts().PermissionsOf(asked.Role), func(p account.Permission) bool {
		return p.Resource == asked.Resource && (p.Action == asked.Action || p.Action == "rw")
	}))
}
