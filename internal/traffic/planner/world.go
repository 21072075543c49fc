package planner

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// snapshot keeps what a plan has read, so that a concurrent write does not look like its effect. It also counts the work.
type snapshot struct {
	state    State
	services map[registry.ServiceKey]*registry.Service
	work     int
}

func newSnapshot(state State) *snapshot {
	return &snapshot{state: state, services: map[registry.ServiceKey]*registry.Service{}}
}

func (s *snapshot) service(k registry.ServiceKey) *registry.Service {
	svc, known := s.services[k]
	if !known {
		svc = s.state.Service(k)
		s.services[k] = svc
	}
	return svc
}

// world is the state after some steps.
type world struct {
	*snapshot
	drains    standing.Rules
	fallbacks fallback.Rules
	drafts    map[registry.ServiceKey]*draft
	// overrides has those that steps have set, and nil for those that they have removed.
	overrides map[registry.InstanceKey]*registry.Override
	// listed has the services of the namespaces that steps have needed.
	listed map[string][]*registry.Service
}

func newWorld(read *snapshot) *world {
	return &world{
		snapshot: read, drains: read.state.Drains, fallbacks: read.state.Fallbacks, drafts: map[registry.ServiceKey]*draft{},
		overrides: map[registry.InstanceKey]*registry.Override{}, listed: map[string][]*registry.Service{},
	}
}

func (w *world) draft(k registry.ServiceKey) *draft {
	if w.drafts[k] == nil {
		w.drafts[k] = newDraft(k, w.service(k))
	}
	return w.drafts[k]
}

// Service implements fallback.Finder. The choice of a source asks only whether a service serves, so a stand-in spares
// assembling it at each step.
func (w *world) Service(k registry.ServiceKey) *registry.Service {
	w.work++
	return w.draft(k).standIn()
}

// Services implements fallback.Lister. It has the services as they were before the first step, and the new ones, in no order.
func (w *world) Services(namespace string) []*registry.Service {
	all := w.list(namespace)
	w.work += len(all)
	return all
}

func (w *world) list(namespace string) []*registry.Service {
	all, known := w.listed[namespace]
	if !known {
		all = w.state.Services(namespace)
		w.listed[namespace] = all
	}
	return all
}

// create lets later rules find a service that a step adds.
func (w *world) create(d *draft) {
	if d.original != nil || d.created {
		return
	}
	d.created = true
	w.listed[d.key.Namespace] = append(w.list(d.key.Namespace), &registry.Service{Key: d.key})
}

func (w *world) override(k registry.InstanceKey) *registry.Override {
	o, changed := w.overrides[k]
	if changed {
		return o
	}
	return w.state.Override(k)
}

// show puts an instance under the standing drains.
func (w *world) show(k registry.ServiceKey, in *registry.Instance) *registry.Instance {
	shown := w.drains.Show(k, in)
	if !shown.IsWithheld() { // no rule has cut the search short
		w.work += len(w.drains.In(k.Namespace))
	}
	return shown
}

// selecting marks a service as named by a step, and returns it with all that may borrow from it.
func (w *world) selecting(d *draft) []registry.ServiceKey {
	d.selected = true
	return slices.AppendSeq([]registry.ServiceKey{d.key}, w.fallbacks.Borrowers(d.key))
}

// outlook is what the consumers of a service get in this world.
func (w *world) outlook(k registry.ServiceKey) outlook {
	own := w.draft(k)
	o := outlook{own: own.serving, minimum: own.minimum, source: w.fallbacks.Choose(k, w)}
	list := own.tally
	if o.borrows() {
		o.stale = w.fallbacks.Stale(o.source.Namespace)
		list = w.borrowed(own, w.draft(o.source))
	}
	o.serving = list.serving
	o.clusters = list.clusterNames()
	w.work += 1 + len(o.clusters)
	return o
}

// borrowed leaves out the addresses that the plan takes out of the borrower. Their providers have registered in both, and are about to stop.
func (w *world) borrowed(borrower, source *draft) tally {
	if len(borrower.left) == 0 {
		return source.tally
	}
	w.work += len(source.instances)
	var rest tally
	for _, in := range source.instances {
		if outbox.Usable(in) && !borrower.left[endpointOf(in.Address)] {
			rest.add(in.Cluster, 1)
		}
	}
	return rest
}
