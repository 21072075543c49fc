package waits

import (
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// lacks is why the goal is not reached for a consumer, or "".
func (g *Goal) lacks(c *consumers.Consumer, now time.Time) consumers.Reason {
	asked := registry.SplitClusters(c.Clusters)
	if g.switched && g.stuck(c) && !g.history.NeverListed(c.Clusters) {
		return consumers.OldList
	}
	if slices.ContainsFunc(g.weightless, (&registry.Query{Clusters: asked}).Wants) && g.stuck(c) { // it goes on with the old weights
		return consumers.OldList
	}
	ignores := func(revision uint64) bool { return g.history.MayIgnore(c, revision) }
	neverGot := func() bool { return !ignores(c.Holds.Revision) && !g.mayHaveGot(c, asked) }
	switch {
	case !g.removes:
		return unless(c.Confirms(g.Want) || g.unrelated && neverGot(), c.Why)
	case g.elsewhere(c, asked):
		return ""
	case g.Served:
		return consumers.Served
	case c.Confirms(g.Want) && ignores(c.Holds.Revision):
		return consumers.OldList
	case c.Confirms(g.Want):
		return unless(c.AllPolledSince(g.changed, now), consumers.SeveralProcesses)
	case neverGot():
		return ""
	case g.stuck(c):
		return consumers.OldList
	}
	return c.Why
}

// elsewhere reports whether a consumer asks only for other clusters than the instances'. A skipped list may have had them in any.
func (g *Goal) elsewhere(c *consumers.Consumer, asked []string) bool {
	if len(asked) == 0 || len(g.clusters) == 0 || g.history.Skips(c.Holds.Revision, math.MaxUint64) {
		return false
	}
	return !slices.ContainsFunc(asked, func(name string) bool { return g.clusters[name] })
}

// stuck reports whether a consumer will ignore the present list.
func (g *Goal) stuck(c *consumers.Consumer) bool {
	return c.Left == 0 && g.history.MayIgnore(c, consumers.ListOf(g.history.Service).Revision)
}

// mayHaveGot reports whether an old list can have the instances. A poller has exactly what it read last. A subscriber
// may also have taken any later push, whose acknowledgement is missing.
func (g *Goal) mayHaveGot(c *consumers.Consumer, asked []string) bool {
	oldest, newest := c.Holds.Revision, uint64(math.MaxUint64)
	switch {
	case c.Unconfirmed, c.Shared(), c.Holds.List == consumers.List{}:
		return true
	case c.Protocol == consumers.HTTP && c.Holds.Empty:
		return false
	case c.Protocol == consumers.HTTP, c.Protocol == consumers.Watch && c.Why == consumers.PollDue:
		newest = oldest
	case c.Left != 0 && c.Sent != 0:
		newest = c.Sent
	}
	return !g.history.Knows(oldest, max(oldest, newest)) || slices.ContainsFunc(g.spans, func(s span) bool {
		return s.from <= newest && oldest < s.until && (s.cluster == "" || len(asked) == 0 || slices.Contains(asked, s.cluster))
	})
}

func unless(reached bool, why consumers.Reason) consumers.Reason {
	if reached {
		return ""
	}
	return why
}
