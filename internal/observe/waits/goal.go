package waits

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/registry"
)

// Bar is what lets a node count a subscriber in place of listing it. It travels between nodes as JSON.
type Bar struct {
	// Want is the oldest list from which on all are good enough.
	Want consumers.List
	// Emptied says that one of those lists may be empty for some consumers.
	Emptied bool `json:",omitempty"`
	// Served says that even the present list is not good enough.
	Served bool `json:",omitempty"`
}

// ClearedBy reports whether a consumer has reached the goal, whatever other nodes know.
func (b Bar) ClearedBy(c *consumers.Consumer) bool {
	return !b.Served && (c.Connected() || c.Closed) && c.Confirms(b.Want) && !(b.Emptied && c.KeepsOldList())
}

// Goal is what a wait asks of the consumers of one service, in one state of it. It is not safe for concurrent use.
type Goal struct {
	Bar
	history *consumers.History
	// unrelated says that no known list has an instance that the wait is about.
	unrelated bool
	// The rest is only for a wait that names instances.
	removes  bool
	served   []registry.Address
	clusters map[string]bool // in which they are or were
	spans    []span
	changed  time.Time // when they last left the list
}

// span is the revisions whose lists have an instance, or may have it: from up to, but without, until.
type span struct {
	cluster     string // "" if it is not known
	from, until uint64
}

// NewGoal works out the goal of a request whose Revision is set.
func NewGoal(r *Request, h *consumers.History) *Goal {
	g := &Goal{Bar: Bar{Want: consumers.ListOf(h.Service)}, history: h, removes: r.Removes(), clusters: map[string]bool{}}
	g.Want.Revision = min(g.Want.Revision, r.Revision)
	switch {
	case !g.removes:
		g.Emptied = r.Switched
	case h.Service == nil:
		g.Emptied, g.spans = true, []span{{until: math.MaxUint64}}
	default:
		if r.names(h.Service.Key) {
			g.find(h.Hidden, r.Instances.Has)
		}
		g.remove(r.targetsIn(h))
	}
	return g
}

func (g *Goal) remove(isTarget func(registry.Address) bool) {
	if isTarget == nil { // only a list that is not known can have one
		g.unrelated = true
		g.removes, g.Want = false, consumers.List{Revision: g.history.Oldest()}
		return
	}
	g.trace(isTarget)
	g.Served, g.Emptied, g.changed = len(g.served) > 0, g.emptied(), g.history.TimeOf(g.Want.Revision)
}

// IsOf reports whether the goal was made for that state of its service.
func (g *Goal) IsOf(s *registry.Service) bool { return g != nil && g.history.Service == s.Served() }

// find notes the clusters of the targets among some instances, and those that are enabled.
func (g *Goal) find(instances []*registry.Instance, isTarget func(registry.Address) bool) {
	for _, in := range instances {
		if isTarget(in.Address) {
			g.clusters[in.Cluster] = true
			if consumers.Listed(in) {
				g.served = append(g.served, in.Address)
			}
		}
	}
}

// trace finds the lists that had the instances. Any list that is not known may have had them.
func (g *Goal) trace(isTarget func(registry.Address) bool) {
	h := g.history
	g.find(h.Service.Instances(), isTarget)
	since := map[registry.Address]uint64{}
	for _, change := range slices.Backward(h.Changes) {
		for _, e := range change.Changes {
			a := consumers.AddressOf(e)
			if !isTarget(a) {
				continue
			}
			g.clusters[a.Cluster] = true
			switch was, is := consumers.Listed(e.Before), consumers.Listed(e.After); {
			case is && !was:
				since[a] = change.Index
			case was && !is:
				g.spans = append(g.spans, span{a.Cluster, since[a], change.Index})
			}
		}
	}
	if len(g.clusters) == 0 { // the address may be mistyped, so all changes so far count
		g.spans = append(g.spans, span{until: g.Want.Revision})
	}
	g.Want = consumers.List{Revision: h.Oldest()}
	for _, s := range g.spans {
		g.Want.Revision = max(g.Want.Revision, s.until)
	}
}

// emptied reports whether a cluster of the instances has had an empty list since they left.
func (g *Goal) emptied() bool {
	sizes := map[string]int{}
	count := func(in *registry.Instance, n int) {
		if consumers.Listed(in) {
			sizes[in.Cluster] += n
		}
	}
	for _, in := range g.history.Service.Instances() {
		count(in, 1)
	}
	clusters, empty := slices.Collect(maps.Keys(g.clusters)), func(cluster string) bool { return sizes[cluster] == 0 }
	for _, change := range g.history.Changes {
		if change.Index <= g.Want.Revision || slices.ContainsFunc(clusters, empty) {
			break
		}
		for _, e := range change.Changes {
			count(e.After, -1)
			count(e.Before, 1)
		}
	}
	return len(clusters) == 0 || slices.ContainsFunc(clusters, empty)
}

// lacks is why the goal is not reached for a consumer, or "".
func (g *Goal) lacks(c *consumers.Consumer, now time.Time) consumers.Reason {
	if !g.removes && g.Emptied && g.stuck(c) && !g.history.NeverListed(c.Clusters) {
		return consumers.OldList
	}
	asked := registry.SplitClusters(c.Clusters)
	ignores := func(revision uint64) bool { return c.KeepsOldList() && g.history.MayBeEmpty(revision, c.Clusters) }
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
	return c.Left == 0 && c.KeepsOldList() && g.history.MayBeEmpty(consumers.ListOf(g.history.Service).Revision, c.Clusters)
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
