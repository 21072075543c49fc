package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	maxSkew = time.Second
	// wrongClock is the skew at which a node steps back if a majority agrees against it.
	wrongClock = 2 * time.Minute
	// maxLogAhead is above the skews that NTP leaves.
	maxLogAhead = 5 * time.Second
)

func checkClocks(nodes []apiv1.NodeDiagnostics) finding {
	f := finding{Check: "clocks", Result: passed, Detail: "no skew above " + maxSkew.String()}
	worst := maxSkew
	for _, n := range nodes {
		for _, p := range n.Peers {
			if behind := time.Duration(p.Behind); behind > worst {
				worst = behind
				f.Result = warned
				f.Detail = fmt.Sprintf("%s is %s ahead of %s", n.ID, output.Cell(behind), p.ID)
				f.Advice = "synchronize the clocks with NTP: tokens, overrides and event times depend on them"
			}
		}
	}
	if worst > wrongClock {
		f.Result = failed
		f.Advice = "compare date -u on both, and correct the wrong clock before you restart its node; see docs/runbooks.md#a-clock-is-wrong"
	}
	return f
}

// checkLogTime has a finding only while the log's time is in the future. It goes by the leader, since a follower whose clock
// is slow finds every new entry in the future.
func checkLogTime(nodes []apiv1.NodeDiagnostics, leader string) []finding {
	i := slices.IndexFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return n.ID == leader })
	if i < 0 {
		return nil
	}
	ahead := time.Duration(nodes[i].LogAhead)
	if ahead <= maxLogAhead {
		return nil
	}
	return []finding{{
		Check: "log time", Result: warned,
		Detail: fmt.Sprintf("it is %v in the future, because a leader's clock was ahead", ahead.Round(time.Second)),
		Advice: "until that time, changes get a wrong date and gray releases cannot be checked; see docs/runbooks.md#a-clock-is-wrong",
	}}
}
