package diagnose

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// warnPercent is the share of a budget or a quota from which doctor warns, as the alerts do.
const warnPercent = 80

// checkBudgets judges the state by each member's own budget, and names quotas that are nearly used up.
func checkBudgets(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	var fullest apiv1.NodeMemory
	for _, n := range nodes {
		if n.Memory == nil {
			continue
		}
		findings = append(findings, checkBudget(n.ID, n.Memory))
		for _, p := range n.Memory.Pools {
			findings = append(findings, checkPool(n.ID, p))
		}
		if n.Memory.FullestQuotaRatio > fullest.FullestQuotaRatio {
			fullest = *n.Memory
		}
	}
	findings = append(findings, checkHistory(nodes)...)
	if percent := int(fullest.FullestQuotaRatio * 100); percent >= warnPercent {
		findings = append(findings, finding{"quotas", "", warned,
			fmt.Sprintf("namespace %s uses %d%% of its quota", fullest.FullestQuota, percent),
			"rollcall quotas shows all namespaces; remove what is not needed, or raise the quota"})
	}
	return findings
}

func checkBudget(node string, m *apiv1.NodeMemory) finding {
	f := finding{Check: "state budget", Node: node, Result: passed, Detail: "off"}
	if capacity := (memlimit.Limit{Bytes: m.LimitBytes}).StateCapacity(m.BudgetBytes); capacity > 0 && m.StateBytes > capacity {
		f.Result, f.Advice = failed, "restart this node with more memory, or remove what is not needed: rollcall quotas shows who uses the most"
		f.Detail = fmt.Sprintf("the state of %s does not fit: the memory limit of %s has room for %s",
			humanize.IBytes(uint64(m.StateBytes)), humanize.IBytes(uint64(m.LimitBytes)), humanize.IBytes(uint64(capacity)))
		return f
	}
	if m.BudgetBytes == 0 {
		return f
	}
	percent := m.StateBytes * 100 / m.BudgetBytes
	f.Detail = fmt.Sprintf("%d%% of %s in use", percent, humanize.IBytes(uint64(m.BudgetBytes)))
	if percent >= warnPercent {
		f.Result = warned
		f.Advice = "from 85% on large clients are refused: find them with rollcall quotas, or raise the memory limit or --state-budget"
	}
	return f
}
