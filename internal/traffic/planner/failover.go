package planner

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// evacuated is a catalog without one service, for a choice of the source that reads no more instances than it must.
type evacuated struct {
	fallback.Finder
	service registry.ServiceKey
}

func (e evacuated) Service(k registry.ServiceKey) *registry.Service {
	if k == e.service {
		return nil
	}
	return e.Finder.Service(k)
}

// Loss is a failover that the other site could take, and that this one would not make.
type Loss struct {
	// Namesake serves in a live mirror, or would without this site's drains.
	Namesake registry.ServiceKey
	// Named says that the service's fallback has Namesake among its sources. Then only drains are in the way.
	Named bool
	// Isolated says that standing drains with a reason hold all its instances, so the loss is deliberate.
	Isolated bool
	// Instance is one that could take calls, and HeldBy are the standing drains that match it.
	Instance *registry.Instance
	HeldBy   standing.Rules
}

// Sites finds the failovers between sites that are lost. It is immutable.
type Sites struct {
	State
	Mirrors mirror.Mirrors
	// owners are the namespaces that each mirror belongs to.
	owners map[string][]string
}

// NewSites needs only the namespaces and sources of the mirrors. A mirror belongs to the namespaces whose fallbacks name
// it. It also belongs to the one with the id of its source, unless one of those runs any of its services: that one is then
// the source's counterpart in this site.
func NewSites(state State, mirrors mirror.Mirrors) Sites {
	s := Sites{State: state, Mirrors: mirrors, owners: map[string][]string{}}
	for _, m := range mirrors {
		owners := state.Fallbacks.BorrowingNamespaces(m.Namespace)
		isCounterpart := func(id string) bool { return s.runsNamesake(id, m.Namespace) }
		if !mirrors.Has(m.Source) && !slices.Contains(owners, m.Source) && !slices.ContainsFunc(owners, isCounterpart) {
			owners = append(owners, m.Source)
		}
		s.owners[m.Namespace] = owners
	}
	return s
}

// runsNamesake reports whether a namespace has a service of its own that a mirror has too.
func (s Sites) runsNamesake(namespace, mirror string) bool {
	return slices.ContainsFunc(s.Services(namespace), func(own *registry.Service) bool {
		return !own.OnlyBorrows() && s.Service(registry.ServiceKey{Namespace: mirror, Grouped: own.Key.Grouped}) != nil
	})
}

// HasMirror reports whether any mirror belongs to a namespace.
func (s Sites) HasMirror(namespace string) bool {
	return slices.ContainsFunc(s.Mirrors, func(m mirror.Mirror) bool { return slices.Contains(s.owners[m.Namespace], namespace) })
}

// HasStaleSource reports whether a service's fallback names a stale mirror.
func (s Sites) HasStaleSource(k registry.ServiceKey) bool {
	rule := s.Fallbacks.For(k)
	return rule != nil && slices.ContainsFunc(rule.Sources, func(source fallback.Scope) bool { return s.Fallbacks.Stale(source.Namespace) })
}

// Losses has the services with a Loss that is deliberate, or with one that is not. They are sorted.
func (s Sites) Losses(isolated bool) (keys []registry.ServiceKey) {
	try := func(k registry.ServiceKey) {
		if loss := s.Loss(k); loss != nil && loss.Isolated == isolated {
			keys = append(keys, k)
		}
	}
	for _, m := range s.Mirrors {
		for _, svc := range s.Services(m.Namespace) {
			for _, owner := range s.owners[m.Namespace] {
				try(registry.ServiceKey{Namespace: owner, Grouped: svc.Key.Grouped})
			}
			for k := range s.Fallbacks.Borrowers(svc.Key) {
				if k.Grouped != svc.Key.Grouped {
					try(k)
				}
			}
		}
	}
	slices.SortFunc(keys, registry.ServiceKey.Compare)
	return slices.Compact(keys)
}

// Loss is nil if a live source would take over from a service's own instances, or if no live mirror could.
func (s Sites) Loss(k registry.ServiceKey) (isolated *Loss) {
	if len(s.Mirrors) == 0 || !fallback.MayBorrow(k) {
		return nil
	}
	source := s.Fallbacks.Choose(k, evacuated{s.Catalog, k})
	if source != (registry.ServiceKey{}) && !s.Fallbacks.Stale(source.Namespace) {
		return nil
	}
	sources := slices.Collect(s.Fallbacks.Sources(k))
	namesakes := sources
	for _, m := range s.Mirrors {
		namesake := registry.ServiceKey{Namespace: m.Namespace, Grouped: k.Grouped}
		if slices.Contains(s.owners[m.Namespace], k.Namespace) && !slices.Contains(sources, namesake) {
			namesakes = append(namesakes, namesake)
		}
	}
	for i, namesake := range namesakes {
		loss := s.lossAt(namesake, i < len(sources))
		if loss != nil && !loss.Isolated {
			return loss
		}
		isolated = cmp.Or(isolated, loss)
	}
	return isolated
}

func (s Sites) lossAt(namesake registry.ServiceKey, named bool) *Loss {
	svc := s.Service(namesake)
	if svc == nil || !s.Mirrors.Has(namesake.Namespace) || s.Fallbacks.Stale(namesake.Namespace) {
		return nil
	}
	drains := s.Drains.In(namesake.Namespace)
	marks := slices.DeleteFunc(slices.Clone(drains), func(r *standing.Rule) bool { return r.Reason == "" })
	allMarked := len(marks) == len(drains) // which spares matching each instance again
	var marked *registry.Instance
	for _, in := range svc.Instances() {
		switch {
		case marked != nil && allMarked && in.IsWithheld(), !outbox.Usable(in.Registered()):
		case in.IsWithheld() && len(marks.Holding(namesake, in)) > 0:
			marked = cmp.Or(marked, in)
		case named && outbox.Serves(svc): // it has begun to serve since the choice
			return nil
		default:
			return &Loss{Namesake: namesake, Named: named, Instance: in, HeldBy: drains.Holding(namesake, in)}
		}
	}
	if marked == nil {
		return nil
	}
	return &Loss{Namesake: namesake, Named: named, Isolated: true, Instance: marked, HeldBy: marks.Holding(namesake, marked)}
}

// Rehearsal is what consumers would get if a service lost its own instances.
type Rehearsal struct {
	Verdict Verdict
	// Serving counts the whole list. An Outage has a Source if that has only the service's own addresses, or other clusters.
	Serving int
	Source  registry.ServiceKey
}

// Rehearse plans the removal of a service's own instances, for the consumers who ask for some clusters or for all.
func (s Sites) Rehearse(k registry.ServiceKey, clusters []string) Rehearsal {
	w := newWorld(newSnapshot(s.State))
	own := w.draft(k)
	for i := range slices.Backward(own.instances) {
		own.remove(i)
	}
	whole := w.outlook(k)
	out := Rehearsal{Verdict: whole.verdict(), Serving: whole.serving, Source: whole.source}
	if len(clusters) > 0 && whole.within(clusters).serving == 0 {
		out.Verdict = Outage
	}
	return out
}
