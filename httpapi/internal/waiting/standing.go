package waiting

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// StandingDrain is the start or the end of a standing drain.
type StandingDrain struct {
	Selector *standing.Selector
	Ended    bool
	// Escapes says why a provider gets calls although the selector matches it, or is "". Only Run needs it.
	Escapes func() string
	// AtSource has the GROUP@@NAME of services in which the selector matches, and which an emptied mirror may have forgotten.
	// Their number is limited, so a wait does not cover further services of an emptied mirror.
	AtSource []string

	// first is the rule at the start of the wait.
	first *standing.Rule
}

func (d *StandingDrain) subject() apiv1.ServiceKey {
	return apiv1.ServiceKey{Namespace: d.Selector.Namespace, Group: d.Selector.Group, Service: d.Selector.Service}
}

func (d *StandingDrain) missing(w *Wait) string {
	d.first = w.Standing().Get(d.Selector)
	return d.undoneBy(d.first)
}

// aim takes the services that have, or have lately had, a matching instance. One that registers later is in no list.
func (d *StandingDrain) aim(w *Wait) string {
	w.selected = true
	r := &w.Request
	r.Matched = map[string]bool{}
	for _, svc := range w.State.Services(d.Selector.Namespace) {
		if !d.Selector.Covers(svc.Key) {
			continue
		}
		matched, unknown := w.concerns(d.Selector, svc)
		if matched {
			r.Matched[svc.Key.FullName()] = true
		}
		if matched || unknown {
			r.Services = append(r.Services, svc.Key)
		} else if !d.Ended && len(svc.Served().Instances()) == 0 {
			w.coversEmpty = true
		}
	}
	for _, grouped := range d.AtSource {
		key := registry.NewServiceKey(d.Selector.Namespace, "", grouped)
		r.Matched[key.FullName()] = true
		r.Services = append(r.Services, key)
	}
	slices.SortFunc(r.Services, registry.ServiceKey.Compare)
	r.Services = slices.Compact(r.Services)
	if !d.Ended {
		r.Selector = d.Selector
	}
	return apiv1.MatchesNothing
}

func (d *StandingDrain) across(w *Wait) []*apiv1.LinkWait {
	s := d.Selector
	selector := &apiv1.DrainSelector{Namespace: s.Namespace, Group: s.Group, Service: s.Service, Select: s.Terms}
	out := &apiv1.LinkWait{Namespace: s.Namespace, Selector: selector, End: d.Ended}
	for _, key := range w.Request.Services {
		if w.Request.Matched[key.FullName()] {
			out.Services = append(out.Services, key.Grouped)
		}
	}
	return []*apiv1.LinkWait{out}
}

func (d *StandingDrain) holds(w *Wait) (waits.Part, error) {
	if err := CatchUp(w.Call); err != nil {
		return waits.Part{}, err
	}
	why := d.undoneBy(w.Standing().Get(d.Selector))
	if why == "" && !d.Ended {
		return provedUnless(d.Escapes()).As(apiv1.FailureEscapes), nil
	}
	return provedUnless(why), nil
}

// undoneBy says why the change is not in force under the selector's present rule, which may be nil, or is "".
func (d *StandingDrain) undoneBy(rule *standing.Rule) string {
	name := fmt.Sprintf("the standing drain %s of namespace %s", d.Selector, d.Selector.Namespace)
	switch {
	case d.Ended && rule != nil:
		return name + " is in force"
	case d.Ended:
		return ""
	case rule == nil:
		return name + " is not in force: it was ended, has expired or was never set"
	case rule.Index != d.first.Index:
		return name + " was ended and set again during the propagation check"
	}
	return ""
}

// concerns reports whether a service has or had a matching instance, or has lately lost one whose values this node no longer knows,
// as after its restart. That instance may still run, and be in the list of a consumer that is behind.
func (w *Wait) concerns(s *standing.Selector, svc *registry.Service) (matched, unknown bool) {
	if slices.ContainsFunc(svc.Instances(), s.Matches) {
		return true, false
	}
	history := w.history(svc.Key)
	events := w.Events(timeline.Query{Namespace: s.Namespace, Grouped: svc.Key.Grouped, Since: w.Now().Add(-lately).UnixMilli()})
	forgotten := func(e *timeline.Event) bool {
		return (e.Kind.Removal() || e.Detail == mirror.Copied) && e.Index <= history.Oldest() && svc.Instance(e.Address) == nil
	}
	byAddress := func(e *timeline.Event) bool {
		return forgotten(e) && e.Kind.Removal() && s.Matches(&registry.Instance{Spec: registry.Spec{Address: e.Address}})
	}
	return len(waits.Selected(s, history)) > 0 || slices.ContainsFunc(events, byAddress), slices.ContainsFunc(events, forgotten)
}
