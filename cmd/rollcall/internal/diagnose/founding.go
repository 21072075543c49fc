package diagnose

import (
	"regexp"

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

var twoClusters = regexp.MustCompile(`node \S+ is of cluster (\w+), node \S+ of cluster (\w+)`)

// unrelatedClusters returns the part of a refused handshake that names two clusters. It is empty if there is
// none, or if a recovery made one of the other: the nodes then know which one to keep.
func unrelatedClusters(refusal string) string {
	parts := twoClusters.FindStringSubmatch(refusal)
	if parts == nil {
		return ""
	}
	one, other := lineage.Of(parts[1]), lineage.Of(parts[2])
	if one.Origin == other.Origin && one.Recoveries != other.Recoveries {
		return ""
	}
	return parts[0]
}

// separateCluster is the finding for an address of --join that leads to an unrelated cluster.
func separateCluster(node string, p apiv1.PeerProbe) finding {
	return finding{"join", node, failed,
		p.Address + " is in its --join, but belongs to another cluster: " + unrelatedClusters(p.Error),
		"if that address is wrong, correct --join. If the nodes are meant to be one cluster, run rollcall members --addr NODE for each, " +
			"and keep the cluster that clients use, which is usually the largest. Back up and stop all nodes outside it, " +
			"empty their data directories, and start them with its members in --join. " +
			"Bring back their configurations with rollcall configs import FILE -A; a restore would replace the data that you kept"}
}
