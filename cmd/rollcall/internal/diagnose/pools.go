package diagnose

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// recentRefusal is for how long doctor warns after a node has refused a client for lack of memory.
const recentRefusal = 15 * time.Minute

// checkPool judges the memory of a node's requests or subscriptions.
func checkPool(node string, p apiv1.MemoryPool) finding {
	percent := p.UsedBytes * 100 / max(p.LimitBytes, 1)
	f := finding{Check: p.Name + " memory", Node: node, Result: passed,
		Detail: fmt.Sprintf("%d%% of %s in use", percent, humanize.IBytes(uint64(p.LimitBytes)))}
	ago := time.Duration(p.LastRefusedAgo)
	if p.Refused > 0 {
		client := strings.TrimPrefix(p.LastRefusedClient.User+" at "+p.LastRefusedClient.Address, " at ")
		f.Detail += fmt.Sprintf("; refused %d times since the start, last %s ago (%s)", p.Refused, ago.Round(time.Second), client)
	}
	if p.Refused > 0 && ago < recentRefusal || p.Name == "subscription" && percent >= fullSubscriptions {
		f.Result = warned
		f.Advice = "the clients that use the most are refused first: check what they do, or raise the memory limit or --" + p.Name + "-memory"
	}
	return f
}

// fullSubscriptions is the percentage from which doctor warns before any refusal. One client alone is
// refused at 80%, and subscriptions do not drain as requests do.
const fullSubscriptions = 70
