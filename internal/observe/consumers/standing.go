package consumers

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Assess reports whether a consumer holds the present list. If not, it completes the consumer's Why and Lacks.
func (h *History) Assess(c *Consumer, now time.Time) (current bool) {
	present := ListOf(h.Service)
	if !c.Current(present, now) {
		if c.Lacks == 0 && h.Service != nil {
			c.Lacks = max(h.TimeOf(c.Holds.Revision+1).UnixNano(), c.Holds.At)
		}
		return false
	}
	if emptied := h.emptiedFor(c); emptied != nil {
		c.Why, c.Lacks = OldList, emptied.At.UnixNano()
		return false
	}
	if changed := h.TimeOf(present.Revision); !c.AllPolledSince(changed, now) {
		c.Why, c.Lacks = SeveralProcesses, changed.UnixNano()
		return false
	}
	return true
}

// emptiedFor is the change that took the last instance from a consumer which ignores empty lists, or nil.
func (h *History) emptiedFor(c *Consumer) *Change {
	if !h.MayIgnore(c, c.Holds.Revision) {
		return nil
	}
	q := registry.Query{Clusters: registry.SplitClusters(c.Clusters)}
	for i, change := range h.Changes {
		for _, e := range change.Changes {
			if change.Index <= c.Holds.Revision && c.takes(e.Before) && q.Wants(e.Before) {
				return &h.Changes[i]
			}
		}
	}
	return nil
}

// Held are the instances in the last list that a consumer is known to have taken. Call Assess first.
func (h *History) Held(c *Consumer) (listed []*registry.Instance, known bool) {
	switch emptied := h.emptiedFor(c); {
	case emptied != nil:
		return h.Instances(emptied.Previous, c.Clusters)
	case c.Shared(), c.Unconfirmed:
		return nil, false
	case c.Holds.Empty && c.Protocol != Watch:
		return nil, true
	}
	return h.Instances(c.Holds.Revision, c.Clusters)
}

// Difference is what a consumer calls although it no longer serves, and what serves without the consumer knowing.
// Both are sorted, and empty if its list is not known. Call Assess first.
func (h *History) Difference(c *Consumer) (stale, missing []registry.Address) {
	held, known := h.Held(c)
	if !known {
		return nil, nil
	}
	present, _ := h.Instances(ListOf(h.Service).Revision, c.Clusters)
	return servingOnlyIn(held, present), servingOnlyIn(present, held)
}

func servingOnlyIn(these, others []*registry.Instance) (only []registry.Address) {
	there := make(map[registry.Address]bool, len(others))
	for _, in := range others {
		there[in.Address] = Serves(in)
	}
	for _, in := range these {
		if Serves(in) && !there[in.Address] {
			only = append(only, in.Address)
		}
	}
	slices.SortFunc(only, registry.Address.Compare)
	return only
}
