package outline

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// StandingDrains are what a restore would do to those rules.
type StandingDrains struct {
	Ended, Set standing.Rules
	// Skipped are the backup's rules that the cluster would lack afterwards.
	Skipped standing.Rules
	// Shifted stay, but select by metadata, and the restore replaces values of a persistent instance that they cover.
	Shifted standing.Rules
}

func (c *comparison) standingDrains() {
	live, now := c.live.standing, c.NowMs
	if c.live.globals.Level < command.LevelKeptDrafts {
		now = c.live.globals.LastTime
	}
	next := standing.Restore{Live: live, Saved: c.backup.standing, Exact: c.Exact, SameOrigin: c.sameOrigin, Now: now}.Rules()
	c.drains = next
	for _, r := range live {
		if next.Get(&r.Selector) == nil {
			c.Standing.Ended = append(c.Standing.Ended, r)
		} else if c.shifts(r) {
			c.Standing.Shifted = append(c.Standing.Shifted, r)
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

func (c *comparison) shifts(r *standing.Rule) bool {
	if !slices.ContainsFunc(r.Terms, func(term string) bool { return strings.HasPrefix(term, "metadata.") }) {
		return false
	}
	for k, present := range c.live.persistent {
		saved, stays := c.backup.persistent[k]
		if stays && r.Covers(k.Service) && (saved != present || c.backup.overrides[k] != c.live.overrides[k] || c.backup.edits[k] != c.live.edits[k]) {
			return true
		}
	}
	return false
}
