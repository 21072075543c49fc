package waits

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Selected is the addresses in a service that a standing drain is about: those that it matches now, whatever their
// metadata was in older lists, and those that it matched when they were removed.
func Selected(s *standing.Selector, h *consumers.History) map[registry.Address]bool {
	return matching(s.Matches, h, math.MaxUint64)
}

// matching leaves out what has left a borrowed list after a revision, or a restless source would keep a wait from ending.
func matching(matches func(*registry.Instance) bool, h *consumers.History, revision uint64) map[registry.Address]bool {
	if h.Service == nil {
		return nil
	}
	selected := map[registry.Address]bool{}
	for _, in := range h.Service.Instances() {
		if matches(in) {
			selected[in.Address] = true
		}
	}
	for _, change := range h.Changes {
		for _, e := range change.Changes {
			later := change.Borrowed != nil && change.Index > revision && consumers.Listed(e.Before)
			if e.After == nil && !later && matches(e.Before) && h.Service.Instance(e.Before.Address) == nil {
				selected[e.Before.Address] = true
			}
		}
	}
	return selected
}

func (r *Request) names(k registry.ServiceKey) bool {
	_, found := slices.BinarySearchFunc(r.Named, k, registry.ServiceKey.Compare)
	return found || r.Named == nil
}

// mayHaveEmptied reports whether the wait's instances can have been the last in a service's list. An empty
// list is no concern of a rule that matches nothing in that service or its sources.
func (r *Request) mayHaveEmptied(k registry.ServiceKey) bool {
	return r.Selector == nil || r.Matched[k.FullName()]
}

// GoalFor is NewGoal for one of the Services, which need not exist.
func (r *Request) GoalFor(k registry.ServiceKey, h *consumers.History) *Goal {
	if h.Service == nil && !r.mayHaveEmptied(k) {
		return &Goal{Bar: Bar{Want: consumers.ListOf(nil)}, history: h}
	}
	return NewGoal(r, h)
}

// targetsIn returns the test of whether the wait is about an address in the lists of a service that exists. It is nil if the
// wait is about none of those that the history knows.
func (r *Request) targetsIn(h *consumers.History) func(registry.Address) bool {
	var found map[registry.Address]bool
	named := r.names(h.Service.Key)
	switch {
	case r.Selector != nil:
		found = matching(r.Selector.Matches, h, r.Revision)
	case named:
		return r.Instances.Has
	default:
		found = matching(func(in *registry.Instance) bool { return r.Instances.Has(in.Address) }, h, math.MaxUint64)
	}
	// What another service has registered at such an address goes on serving, as it would without a fallback.
	if source, _ := h.Service.Source(); !r.names(cmp.Or(source, h.Service.Key)) {
		maps.DeleteFunc(found, func(a registry.Address, _ bool) bool { return consumers.Listed(h.Service.Instance(a)) })
	}
	if !named && len(r.Mirrored) > 0 {
		sameProcess := func(in *registry.Instance) bool { return r.Mirrored.Has(h.Service.Key, in.Address) }
		maps.Copy(found, matching(sameProcess, h, math.MaxUint64))
	}
	// A borrower's list may have become empty before the history, and some SDKs then still have the instances.
	if len(found) == 0 && (named || !r.mayHaveEmptied(h.Service.Key) || slices.ContainsFunc(h.Service.Instances(), consumers.Listed)) {
		return nil
	}
	return func(a registry.Address) bool { return found[a] }
}
