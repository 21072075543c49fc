package diagnose

import "github.com/rollcall-io/rollcall/internal/protocol/apiv1"

// checkFounding warns of members whose flags would found a second cluster after the loss of a disk.
func checkFounding(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	for _, n := range nodes {
		if n.FoundsAlone {
			findings = append(findings, finding{"join", n.ID, warned,
				"with an empty data directory it would found a second cluster unless a member reached it in time",
				"name the other members in --join of " + n.ID})
		}
	}
	return findings
}
