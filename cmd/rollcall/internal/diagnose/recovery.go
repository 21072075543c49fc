package diagnose

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// checkOldMembers fails for nodes that still run with the data of the cluster that a recovery replaced.
func checkOldMembers(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	var old []string
	for _, n := range nodes {
		old = append(old, n.OldMembers...)
	}
	slices.Sort(old)
	for _, id := range slices.Compact(old) {
		findings = append(findings, finding{"recovery", id, failed,
			"it runs with the data of the cluster that a recovery replaced; an older version may still serve that to clients",
			"stop " + id + ", empty its data directory and start it again"})
	}
	return findings
}
