package diagnose

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checkLists warns of services whose gRPC subscribers are no longer sent changes.
func checkLists(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	for _, n := range nodes {
		for _, l := range n.OversizedLists {
			findings = append(findings, finding{"list size", n.ID, warned,
				fmt.Sprintf("%s@@%s in namespace %s: %s, and gRPC clients are sent %s at most",
					l.Group, l.Service, l.Namespace, humanize.IBytes(l.Bytes), humanize.IBytes(l.Limit)),
				"shrink its metadata or split the service; or raise the SDKs' limit, then --grpc-max-list-size (and on a small node --request-memory)"})
		}
	}
	return findings
}
