package diagnose

import (
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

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

// areUnrelated reports whether a refused handshake names two clusters, of which no recovery made one of the other.
// After a recovery the nodes know which one to keep.
func areUnrelated(clusters []string) bool {
	if len(clusters) != 2 {
		return false
	}
	one, other := lineage.Of(clusters[0]), lineage.Of(clusters[1])
	return one.Origin != other.Origin || one.Recoveries == other.Recoveries
}

// separateCluster is the finding for an address of --join that leads to an unrelated cluster.
func separateCluster(node string, p apiv1.PeerProbe) finding {
	return finding{"join", node, failed,
		p.Address + " is in its --join, but belongs to another cluster: " + p.Error,
		"if that address is wrong, correct --join. If the nodes are meant to be one cluster, run rollcall members --addr NODE for each, " +
			"and keep the cluster that clients use, which is usually the largest. Back up and stop all nodes outside it, " +
			"empty their data directories, and start them with its members in --join. " +
			"Bring back their configurations with rollcall configs import FILE -A; a restore would replace the data that you kept"}
}
