package diagnose

import (
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checkHistory says who holds the memory of configurations, as the member with the smallest budget sees it.
func checkHistory(nodes []apiv1.NodeDiagnostics) []finding {
	var m *apiv1.ConfigMemory
	for _, n := range nodes {
		if n.Memory == nil || n.Memory.Configs == nil {
			continue
		}
		if share := n.Memory.Configs.HistoryShareBytes; m == nil || share != 0 && (m.HistoryShareBytes == 0 || share < m.HistoryShareBytes) {
			m = n.Memory.Configs
		}
	}
	if m == nil {
		return nil
	}
	var keys []string
	for _, k := range m.LargestKeys {
		keys = append(keys, fmt.Sprintf("%s (%s)", k.ConfigKey, contentsAndHistory(k.ConfigUsage)))
	}
	f := finding{Check: "configurations", Result: passed, Detail: fmt.Sprintf("%s; most in namespace %s (%s); largest: %s",
		contentsAndHistory(m.ConfigUsage), m.LargestNamespace, contentsAndHistory(m.LargestUsage), strings.Join(keys, ", "))}
	// Repeats and deletions can take the history a little past its share.
	if share := m.HistoryShareBytes; share != 0 && m.History > share+share/10 {
		f.Result, f.Detail = warned, "the history is over its share of "+humanize.IBytes(uint64(share))+": "+f.Detail
		f.Advice = "rollcall configs trim removes the oldest versions, after showing a plan; or raise the memory limit or --state-budget"
		if m.Spare < (m.History-share)/2 {
			f.Advice = "most of it is previous and deleted contents, which rollcall configs trim keeps: see rollcall quotas configs, " +
				"and erase deleted ones with rollcall configs delete --purge; or raise the memory limit or --state-budget"
		}
	}
	return []finding{f}
}

func contentsAndHistory(u apiv1.ConfigUsage) string {
	return fmt.Sprintf("contents %s, history %s", humanize.IBytes(uint64(u.Contents)), humanize.IBytes(uint64(u.History)))
}
