package state

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Timeline holds the retained events twice over: in one list by age, for the bound on all bytes,
// and in a ring for each service. A ring outlives its service. The zero value is empty.
type Timeline struct {
	// Minutes are the counts of the last minutes that had events, the oldest first.
	// They are kept apart, because the retained events undercount when much happens.
	Minutes []timeline.Minute

	rings          map[registry.ServiceKey]*eventRing
	oldest, newest *eventNode
	bytes          int
	// counts end the search for a rare kind early. Every wait looks for switches.
	counts [timeline.KindEnd]int
}

// eventRing is the events of one service, the oldest first.
type eventRing struct{ nodes []*eventNode }

type eventNode struct {
	timeline.Event
	hash         Sum // kept, so that dropping an event costs no second SHA-256
	ring         *eventRing
	older, newer *eventNode
}

// LastSeq is the number of the newest event, 0 before the first. That event is never dropped.
func (t *Timeline) LastSeq() uint64 {
	if t.newest == nil {
		return 0
	}
	return t.newest.Seq
}

// Bytes is what the retained events count towards timeline.MaxBytes.
func (t *Timeline) Bytes() int { return t.bytes }

// Start is the time from which no event was dropped for timeline.MaxBytes, or 0 if there is room to spare.
func (t *Timeline) Start() int64 {
	if t.bytes < timeline.MaxBytes-timeline.MaxBytes/100 {
		return 0
	}
	return t.oldest.Time
}

// Gaps has the time from which a service has lost no event to its own bounds, for those where that is since or later.
func (t *Timeline) Gaps(since int64) map[registry.ServiceKey]int64 {
	gaps := map[registry.ServiceKey]int64{}
	for k, ring := range t.rings { // order-free: each sets its own key
		if len(ring.nodes) < timeline.PerService || ring.nodes[len(ring.nodes)-1].Time < since {
			continue
		}
		from, counts := ring.oldestWithoutReason().Time, map[registry.Address]int{}
		for _, n := range slices.Backward(ring.nodes) { // an address with many events gives up its own oldest
			if n.Time < since {
				break
			}
			if counts[n.Address]++; counts[n.Address] == timeline.PerKey {
				from = max(from, n.Time)
			}
		}
		if from >= since {
			gaps[k] = from
		}
	}
	return gaps
}

// Append adds a copy of an event with the hash of its record, and drops what the bounds of
// package timeline demand. It returns the sum of the hashes of what it dropped.
func (t *Timeline) Append(e *timeline.Event, hash Sum) (dropped Sum) {
	ring := t.ring(e.Service)
	if len(ring.nodes) == timeline.PerService {
		dropped.Add(t.drop(ring.victim(e.Address)))
	}
	n := &eventNode{Event: *e, hash: hash, ring: ring, older: t.newest}
	if t.newest == nil {
		t.oldest = n
	} else {
		t.newest.newer = n
	}
	t.newest, ring.nodes = n, append(ring.nodes, n)
	t.bytes += n.Size()
	t.counts[n.Kind]++
	for t.bytes > timeline.MaxBytes && t.oldest != n {
		dropped.Add(t.drop(t.oldest))
	}
	return dropped
}

func (t *Timeline) ring(k registry.ServiceKey) *eventRing {
	if t.rings == nil {
		t.rings = make(map[registry.ServiceKey]*eventRing)
	}
	ring := t.rings[k]
	if ring == nil {
		ring = &eventRing{nodes: make([]*eventNode, 0, timeline.PerKey)}
		t.rings[k] = ring
	}
	return ring
}

// oldestWithoutReason is the oldest of all if each has a reason.
func (r *eventRing) oldestWithoutReason() *eventNode {
	return r.nodes[max(0, slices.IndexFunc(r.nodes, func(n *eventNode) bool { return n.Reason == "" }))]
}

func (r *eventRing) reasons() (count int) {
	for _, n := range r.nodes {
		if n.Reason != "" {
			count++
		}
	}
	return count
}

// victim is the event that a full ring gives up for a new one of an address. A rollout must not push out what a person did.
func (r *eventRing) victim(a registry.Address) *eventNode {
	if r.reasons() > timeline.WithReason {
		return r.nodes[0]
	}
	var first *eventNode
	own := 0
	for _, n := range r.nodes {
		if n.Reason != "" {
			continue
		}
		if n.Port != a.Port || n.IP != a.IP || n.Cluster != a.Cluster { // the cluster seldom differs
			continue
		}
		first = cmp.Or(first, n)
		if own++; own == timeline.PerKey {
			return first
		}
	}
	return r.oldestWithoutReason()
}

func (t *Timeline) drop(n *eventNode) Sum {
	if n.older == nil {
		t.oldest = n.newer
	} else {
		n.older.newer = n.newer
	}
	if n.newer == nil {
		t.newest = n.older
	} else {
		n.newer.older = n.older
	}
	i := slices.Index(n.ring.nodes, n)
	if n.ring.nodes = slices.Delete(n.ring.nodes, i, i+1); len(n.ring.nodes) == 0 {
		delete(t.rings, n.Service)
	}
	t.bytes -= n.Size()
	t.counts[n.Kind]--
	n.ring, n.older, n.newer = nil, nil, nil // a reader that keeps the event keeps nothing else
	return n.hash
}

// Find returns the events that match a query, the newest first. It ignores q.MayRead.
func (t *Timeline) Find(q timeline.Query) (found []*timeline.Event) {
	take := func(n *eventNode) (more bool) {
		if q.Matches(&n.Event) {
			found = append(found, &n.Event)
		}
		if q.Kind != 0 && q.Kind < timeline.KindEnd && len(found) == t.counts[q.Kind] {
			return false
		}
		return n.Seq > q.After && n.Time >= q.Since && (q.Limit <= 0 || len(found) < q.Limit)
	}
	if q.Namespace == "" || q.Grouped == "" {
		for n := t.newest; n != nil && take(n); {
			n = n.older
		}
	} else if ring := t.rings[registry.ServiceKey{Namespace: q.Namespace, Grouped: q.Grouped}]; ring != nil {
		for _, n := range slices.Backward(ring.nodes) {
			if !take(n) {
				break
			}
		}
	}
	return found
}
