package diagnose

import (
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/permcheck"
)

const permissionsCheck = "permissions"

// checkPermissions finds roles that do not give what their author meant. Its lists need a leader, and doctor must not wait for one.
func checkPermissions(ctx context.Context, c *api.Client, st status, nodes []apiv1.NodeDiagnostics) (findings []finding) {
	enforced := slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return modeOf(n) != account.AuthOff })
	if st.Leader == "" || !enforced {
		return nil
	}
	roles, err := api.List[apiv1.Role](ctx, c, api.Path("roles"), nil)
	var namespaces []apiv1.Namespace
	if err == nil {
		namespaces, err = api.List[apiv1.Namespace](ctx, c, api.Path("namespaces"), nil)
	}
	if err != nil {
		return []finding{{permissionsCheck, "", warned, notChecked(err), ""}}
	}
	for _, p := range permcheck.Unusable(roles, namespaces) {
		findings = append(findings, finding{permissionsCheck, "", warned, fmt.Sprintf("%q of the role %s: %s", p.Resource, p.Role, p.Refusal.Cause),
			"revoke it; rollcall accounts grant suggests the right form"})
	}
	for _, b := range permcheck.Bypasses(roles) {
		findings = append(findings, finding{permissionsCheck, "", warned, b.String(),
			"roles add up: unless this is an emergency path, revoke or narrow the permission to write"})
	}
	for _, r := range roles {
		if len(r.Groups) > 0 && len(r.Permissions) == 0 && r.Name != account.RoleAdmin {
			findings = append(findings, finding{permissionsCheck, "", warned, fmt.Sprintf("the role %s, which the settings give to %q, has no permission", r.Name, r.Groups),
				"correct the role's name in the settings, or use rollcall accounts grant"})
		}
	}
	return findings
}
