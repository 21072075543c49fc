package waits

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Bar is what lets a node count a subscriber in place of listing it. It travels between nodes as JSON.
type Bar struct {
	// Want is the oldest list from which on all are good enough.
	Want consumers.List
	// Emptied says that one of those lists may be empty for some consumers, or have nothing that serves.
	Emptied bool `json:",omitempty"`
	// Served says that even the present list is not good enough.
	Served bool `json:",omitempty"`
}

// ClearedBy reports whether a consumer has reached the goal, whatever other nodes know.
func (b Bar) ClearedBy(c *consumers.Consumer) bool {
	return (c.Connected() || c.Closed) && b.HeldBy(c)
}

// HeldBy reports whether the list that one node knows a consumer to hold is good enough.
func (b Bar) HeldBy(c *consumers.Consumer) bool {
	mayIgnore := b.Emptied && c.KeepsOldList()
	return !b.Served && c.Confirms(b.Want) && !mayIgnore
}

// Goal is what a wait asks of the consumers of one service, in one state of it. It is not safe for concurrent use.
type Goal struct {
	Bar
	history *consumers.History
	// unrelated says that no known list has an instance that the wait is about.
	unrelated bool
	// switched is Request.Switched. weightless are the listed instances of weight 0, in a wait that names no instances.
	switched   bool
	weightless []*registry.Instance
	// The rest is only for a wait that names instances.
	removes  bool
	served   []registry.Address
	clusters map[string]bool // in which they are or were
	spans    []span
	changed  time.Time // when they last left the list
	// provided says that one of them is more than the trace of a mistyped request. known lists those that are in named,
	// and so none of the many that a selector matches.
	provided bool
	named    Targets
	known    []registry.Address
}

// span is the revisions whose lists have an instance, or may have it: from up to, but without, until.
type span struct {
	cluster     string // "" if it is not known
	from, until uint64
}

// NewGoal works out the goal of a request whose Revision is set.
func NewGoal(r *Request, h *consumers.History) *Goal {
	g := &Goal{Bar: Bar{Want: consumers.ListOf(h.Service)}, history: h, removes: r.Removes(), named: r.Instances, clusters: map[string]bool{}}
	g.Want.Revision = min(g.Want.Revision, r.Revision)
	switch {
	case !g.removes:
		g.switched = r.Switched
		g.weightless = weightless(h.Service)
		g.Emptied = g.switched || len(g.weightless) > 0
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
			g.know(in)
			if consumers.Listed(in) {
				g.served = append(g.served, in.Address)
			}
		}
	}
}

// know notes a state of a target, which may be nil, if it shows a real provider. That the instance exists is not enough: as
// in Nacos 1.4, a hook that disables a wrong address creates it.
func (g *Goal) know(in *registry.Instance) {
	if in == nil {
		return
	}
	if !consumers.Listed(in) && in.Session == "" && !in.Registered().Enabled {
		return
	}
	g.provided = true
	if g.named.Has(in.Address) {
		g.known = append(g.known, in.Address)
	}
}

func weightless(s *registry.Service) (found []*registry.Instance) {
	if s == nil {
		return nil
	}
	for _, in := range s.Instances() {
		if consumers.Listed(in) && in.Weight == 0 {
			found = append(found, in)
		}
	}
	return found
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
			g.know(e.Before)
			switch was, is := consumers.Listed(e.Before), consumers.Listed(e.After); {
			case is && !was:
				since[a] = change.Index
			case was && !is:
				g.spans = append(g.spans, span{a.Cluster, since[a], change.Index})
			}
		}
	}
	if !g.provided { // the address may be mistyped, so all changes so far count
		g.spans = append(g.spans, span{until: g.Want.Revision})
	}
	g.Want = consumers.List{Revision: h.Oldest()}
	for _, s := range g.spans {
		g.Want.Revision = max(g.Want.Revision, s.until)
	}
}

// emptied reports whether a cluster of the instances has had no serving instance since they left.
func (g *Goal) emptied() bool {
	sizes := map[string]int{}
	count := func(in *registry.Instance, n int) {
		if consumers.Serves(in) {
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
