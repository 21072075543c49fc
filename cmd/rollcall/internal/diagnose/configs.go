package diagnose

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checkConfigs warns of the hold, of a cluster that serves no configurations, and of roles that may read them
// only because a permission names no kind of resource.
func checkConfigs(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	if slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return n.AwaitsImport }) {
		findings = append(findings, finding{"configurations", "", warned,
			"the cluster started with --await-import or Nacos' database variables and waits for an import; until then clients use their local copies",
			"run `rollcall configs import FILE` or `rollcall import --configs`, or do without by `rollcall configs hold --release`"})
		for _, n := range nodes {
			if !n.AwaitsImport && !n.ConfigServiceOff {
				findings = append(findings, finding{"configurations", n.ID, warned,
					"this node does not wait for the import: it takes publishes, and below feature level 27 it reports missing configurations as absent",
					"import now, or restart it with --config-service=false until then"})
			}
		}
	} else if slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return n.ConfigHold }) {
		findings = append(findings, finding{"configurations", "", warned,
			"this cluster took the place of a Nacos or may have lost its data; empty-cluster protection lets clients keep their local copies",
			"restore a backup, import the configurations, or publish what `rollcall configs hold` lists and then add --release"})
	}
	var roles []string
	served := slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return !n.ConfigServiceOff })
	for _, n := range nodes {
		if !served { // compareSettings names a node that differs from the others
			findings = append(findings, finding{"configurations", n.ID, warned,
				"--config-service=false: clients of this node use their local copies",
				"restart without the flag once the configurations are imported or restored"})
		}
		roles = append(roles, n.WideRoles...)
	}
	slices.Sort(roles)
	if roles = slices.Compact(roles); len(roles) > 0 {
		findings = append(findings, finding{"configurations", "", warned,
			"these roles have a wildcard permission that covers configurations as well as services: " + strings.Join(roles, ", "),
			"replace it by NAMESPACE:*:naming/*, and add NAMESPACE:*:config/* for the roles that need configurations"})
	}
	return findings
}
