package fsm

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Inspector reads what operators ask about: overrides, the timeline and explanations. Its methods
// are safe for concurrent use; the overrides and events that they return are immutable.
type Inspector struct{ r *Reader }

// Inspector reads this state machine, also after a restore.
func (f *FSM) Inspector() Inspector { return Inspector{&f.Reader} }

// Override is the override of a key, nil when it has none.
func (i Inspector) Override(k registry.InstanceKey) *registry.Override {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Overrides.Get(k)
}

// Overrides are all overrides sorted by key, those without an instance included.
func (i Inspector) Overrides() []*registry.Override {
	i.r.mu.RLock()
	all := i.r.state.Overrides.List()
	i.r.mu.RUnlock()
	return table.SortOverrides(all)
}

// StandingDrains are the rules of all namespaces.
func (i Inspector) StandingDrains() standing.Rules {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.StandingDrains
}

// Fallbacks are the rules of all namespaces.
func (i Inspector) Fallbacks() fallback.Rules {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Fallbacks
}

// Mirrors are the namespaces that links write.
func (i Inspector) Mirrors() mirror.Mirrors {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Mirrors
}

// Loans are the namespaces that other clusters may mirror.
func (i Inspector) Loans() mirror.Loans {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Loans
}

// Keeps are the deadlines before which mirrors are not emptied for their age.
func (i Inspector) Keeps() mirror.Keeps {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Keeps
}

// OverrideDue tells whether an override or a standing drain ends at or before now, in milliseconds since 1970.
func (i Inspector) OverrideDue(now int64) bool {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Overrides.Due(now) != nil || i.r.state.StandingDrains.Due(now) != nil
}

// Events are the retained events that a query selects, the newest first. A query that names a
// service looks at its ring alone; any other may pass over the whole timeline.
func (i Inspector) Events(q timeline.Query) []*timeline.Event {
	// MayRead may read the state itself, so it runs outside the lock. Each further round asks for
	// four times as many events, so that a caller who may read little costs few rounds.
	var kept []*timeline.Event
	for page := q; ; page.Limit *= 4 {
		i.r.mu.RLock()
		found := i.r.state.Timeline.Find(page)
		i.r.mu.RUnlock()
		kept = append(kept, q.Filter(found)...)
		switch {
		case q.Limit > 0 && len(kept) >= q.Limit:
			return kept[:q.Limit]
		case q.Limit <= 0 || len(found) < page.Limit:
			return kept
		}
		page.Before = found[len(found)-1].Seq
	}
}

// Activity counts the events of all services per minute, the oldest first, over the hour before the
// newest event. Minutes without events are left out.
func (i Inspector) Activity() []timeline.Minute {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return slices.Clone(i.r.state.Timeline.Minutes)
}

// Explain says why an instance is or is not returned. Service, overrides and events are read at one
// index. For something that is missing it passes over the names of all services, outside the lock.
func (i Inspector) Explain(q explain.Question) explain.Answer {
	i.r.mu.RLock()
	s := i.r.state
	v, rules := i.viewOf(q.Service), s.StandingDrains
	v.Sources = s.Fallbacks.For(q.Service).Names()
	source, borrows := v.Service.Source()
	if borrows {
		v.Source = i.viewOf(source)
	}
	i.r.mu.RUnlock()
	narrow(v, q.Service, rules, q.Now)
	if borrows {
		narrow(v.Source, source, rules, q.Now)
	}
	return explain.Explain(*v, q)
}

// viewOf needs the lock. The view has the overrides and edits of all services, until narrow drops the others.
func (i Inspector) viewOf(k registry.ServiceKey) *explain.View {
	s := i.r.state
	return &explain.View{
		Service: s.Reg.Service(k), Overrides: s.Overrides.List(), Edits: s.Edits.List(), All: i.services,
		Events: s.Timeline.Find(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped}),
	}
}

func narrow(v *explain.View, k registry.ServiceKey, rules standing.Rules, now int64) {
	v.HeldBy = func(in *registry.Instance) string { return rules.Holding(k, in).Describe(now) }
	// A query takes an empty part of a key for "any".
	v.Events = slices.DeleteFunc(v.Events, func(e *timeline.Event) bool { return e.Service != k })
	v.Overrides = table.SortOverrides(slices.DeleteFunc(v.Overrides, func(o *registry.Override) bool { return o.Key.Service != k }))
	v.Edits = table.SortEdits(slices.DeleteFunc(v.Edits, func(e *registry.InstanceEdit) bool { return e.Key.Service != k }))
}

func (i Inspector) services() *registry.State {
	i.r.mu.RLock()
	defer i.r.mu.RUnlock()
	return i.r.state.Reg.Clone()
}
