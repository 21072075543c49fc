package diagnose

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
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
			"save the writes that only " + id + " may have with rollcall backup save --stale --addr ADDRESS FILE; " +
				"then stop it, empty its data directory and start it again"})
	}
	return findings
}

// checkRecoveredVoters warns until a recovered cluster can lose a voter again. A node that is not ready gets no
// such advice: its recovery may be a mistake, and then the other nodes hold the data to keep.
func checkRecoveredVoters(st status) []finding {
	voters := 0
	for _, m := range st.Members {
		if m.Voter {
			voters++
		}
	}
	if !st.Ready || voters >= 3 || lineage.Of(st.ClusterID).Recoveries == 0 {
		return nil
	}
	return []finding{{"recovery", "", warned,
		"the recovered cluster has " + output.Count(voters, "voter") + " and tolerates no failure",
		"start the other nodes with empty data directories, or new ones with --join, until there are three voters; " +
			"keep the old directories, which may hold newer writes; meanwhile run rollcall backup save"}}
}
