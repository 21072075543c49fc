package diagnose

import (
	"fmt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checkProxies shows what the nodes have noticed. It only warns, since strangers can cause its findings.
func checkProxies(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	for _, n := range nodes {
		for _, h := range n.ProxyHints {
			detail := fmt.Sprintf("%s port, %s ago from %s: %s", h.Port, output.Cell(h.Age), h.Peer, h.Summary)
			findings = append(findings, finding{"proxy", n.ID, warned, detail, h.Advice})
		}
	}
	return findings
}
