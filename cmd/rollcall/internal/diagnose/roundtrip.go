package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// supportedRoundTrip is the limit that docs/sizing.md states.
	supportedRoundTrip = 60 * time.Millisecond
	// nearRoundTrip is up to where distance cannot be why a leader does not wait for a member.
	nearRoundTrip = 5 * time.Millisecond
)

// checkRoundTrips shows each member's round trips to the others, and warns of those that are too long.
func checkRoundTrips(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	for _, n := range nodes {
		f := finding{Check: "round trips", Node: n.ID, Result: passed}
		var parts []string
		for _, p := range n.Peers {
			trip := time.Duration(p.RoundTrip)
			if trip == 0 {
				continue
			}
			part := fmt.Sprintf("%s %.1fms", p.ID, trip.Seconds()*1000)
			switch {
			case trip > supportedRoundTrip:
				part += " (above the supported " + supportedRoundTrip.String() + ")"
				f.Result = warned
			case trip > nearRoundTrip && slices.Contains(n.OutOfContact, p.ID):
				part += " (writes do not wait for it)"
				f.Result = warned
			}
			parts = append(parts, part)
		}
		if f.Result == warned {
			f.Advice = "a read on a distant member can miss the latest writes: move the members closer together"
		}
		if f.Detail = strings.Join(parts, ", "); f.Detail != "" {
			findings = append(findings, f)
		}
	}
	return findings
}
