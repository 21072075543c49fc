package consumers

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Change is what one log entry did to a service, and when this node applied it.
type Change struct {
	notify.ServiceEvent
	At time.Time
	// Skipped marks the difference to an installed snapshot. The lists between Previous and Index are not known, and
	// consumers of other nodes may hold them.
	Skipped bool
}

// History tells what the earlier lists of a service contained, by undoing its changes. It is not safe for concurrent use.
type History struct {
	// Service is nil if it does not exist.
	Service *registry.Service
	// Hidden are the own instances of a service that borrows. They are in its list again as soon as one serves.
	Hidden []*registry.Instance
	// Changes lead up to Service without a gap, the newest first.
	Changes []Change

	empty map[earlier]bool
}

// earlier is a list as one consumer asks for it.
type earlier struct {
	revision     uint64
	clusters     string
	needsServing bool
}

// Listed reports whether consumers get an instance, which may be nil. Health and weight do not count: the protect
// threshold shows unhealthy instances as healthy, and not every client obeys weights.
func Listed(in *registry.Instance) bool { return in != nil && in.Enabled }

// Oldest is the revision from which on all lists are known.
func (h *History) Oldest() uint64 {
	for _, c := range h.Changes {
		if c.Skipped {
			return c.Index
		}
	}
	return h.first()
}

// Knows reports whether the lists of all revisions from oldest to newest are known.
func (h *History) Knows(oldest, newest uint64) bool {
	return oldest >= h.first() && !h.Skips(oldest, newest)
}

// Skips reports whether a snapshot has skipped one of the revisions from oldest to newest.
func (h *History) Skips(oldest, newest uint64) bool {
	return slices.ContainsFunc(h.Changes, func(c Change) bool { return c.Skipped && c.Previous < newest && oldest < c.Index })
}

// first is the first revision whose list is known.
func (h *History) first() uint64 {
	if len(h.Changes) == 0 {
		return ListOf(h.Service).Revision
	}
	first := h.Changes[len(h.Changes)-1]
	if first.Previous == 0 { // a service of the same name may have existed before
		return first.Index
	}
	return first.Previous
}

// TimeOf is when a revision was made, or a later time if that is not known.
func (h *History) TimeOf(revision uint64) (at time.Time) {
	if h.Service != nil {
		at = time.UnixMilli(h.Service.Stamp)
	}
	for _, c := range h.Changes {
		if c.Index < revision {
			break
		}
		at = c.At
	}
	return at
}

// Instances are those in the list of a revision for some comma-separated clusters, in no order.
func (h *History) Instances(revision uint64, clusters string) (listed []*registry.Instance, known bool) {
	if h.Service == nil || revision < h.Oldest() {
		return nil, false
	}
	return h.listAt(revision, clusters), true
}

// listAt needs a service that exists, and a revision that the history Knows.
func (h *History) listAt(revision uint64, clusters string) (listed []*registry.Instance) {
	was := map[registry.Address]*registry.Instance{}
	for _, c := range h.Changes {
		if c.Index <= revision {
			break
		}
		for _, e := range slices.Backward(c.Changes) {
			was[AddressOf(e)] = e.Before
		}
	}
	listed = slices.DeleteFunc(slices.Clone(h.Service.Instances()), func(in *registry.Instance) bool {
		_, changed := was[in.Address]
		return changed
	})
	for _, in := range was {
		listed = append(listed, in)
	}
	q := registry.Query{Clusters: registry.SplitClusters(clusters)}
	return slices.DeleteFunc(listed, func(in *registry.Instance) bool { return !Listed(in) || !q.Wants(in) })
}

// AddressOf is that of an event's instance.
func AddressOf(e notify.InstanceEvent) registry.Address {
	if e.Before != nil {
		return e.Before.Address
	}
	return e.After.Address
}

// MayIgnore reports whether a consumer's SDK ignores the list of a revision as empty, or may do so since that list is not known.
func (h *History) MayIgnore(c *Consumer, revision uint64) bool {
	if !c.KeepsOldList() {
		return false
	}
	key := earlier{revision, c.Clusters, c.NeedsServing()}
	empty, found := h.empty[key]
	switch {
	case found:
		return empty
	case revision >= ListOf(h.Service).Revision:
		empty = c.Ignores(h.Service)
	default:
		empty = !h.Knows(revision, revision) || !slices.ContainsFunc(h.listAt(revision, c.Clusters), c.takes)
	}
	if h.empty == nil {
		h.empty = map[earlier]bool{}
	}
	h.empty[key] = empty
	return empty
}

// NeverListed reports whether the history shows that no list since the service's creation had an instance of some clusters.
func (h *History) NeverListed(clusters string) bool {
	q := registry.Query{Clusters: registry.SplitClusters(clusters)}
	lists := func(e notify.InstanceEvent) bool { return Listed(e.After) && q.Wants(e.After) }
	n := len(h.Changes)
	return n > 0 && h.Changes[n-1].Previous == 0 && !slices.ContainsFunc(h.Changes, func(c Change) bool { return c.Skipped || slices.ContainsFunc(c.Changes, lists) })
}
