package outline

import "github.com/rollcall-io/rollcall/internal/traffic/standing"

// StandingDrains are what a restore would do to those rules.
type StandingDrains struct {
	Ended, Set standing.Rules
	// Skipped are the backup's rules that the cluster would lack afterwards.
	Skipped standing.Rules
}

func (c *comparison) standingDrains() {
	live, now := c.live.standing, c.live.globals.LastTime
	next := standing.Restore{Live: live, Saved: c.backup.standing, Exact: c.Exact, SameOrigin: c.sameOrigin, Now: now}.Rules()
	for _, r := range live {
		if next.Get(&r.Selector) == nil {
			c.Standing.Ended = append(c.Standing.Ended, r)
		}
	}
	for _, r := range c.backup.standing {
		switch before, after := live.Get(&r.Selector), next.Get(&r.Selector); {
		case r.Expired(now):
		case after == nil:
			c.Standing.Skipped = append(c.Standing.Skipped, r)
		case before == nil, before.Until != after.Until, before.Reason != after.Reason:
			c.Standing.Set = append(c.Standing.Set, r)
		}
	}
}
