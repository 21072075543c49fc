package native

import (
	"cmp"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/registry"
)

// maxSwitches and maxKeepers bound the lists of apiv1.ListSwitches.
const maxSwitches, maxKeepers = 1000, 20

// forecast is the state as a planned change would leave it, so that a plan chooses sources by the rules of Apply.
type forecast struct {
	api     *API
	rules   fallback.Rules
	changed map[registry.ServiceKey]*registry.Service
	// only, unless empty, is the one namespace whose switches count.
	only string
}

func (a *API) forecast() *forecast {
	return &forecast{api: a, rules: a.fallbacks(), changed: map[registry.ServiceKey]*registry.Service{}}
}

// Service implements fallback.Finder.
func (f *forecast) Service(k registry.ServiceKey) *registry.Service {
	return cmp.Or(f.changed[k], f.api.State.Service(k))
}

// served is the source of a service afterwards, and the service whose instances its consumers get then. That may be nil.
func (f *forecast) served(k registry.ServiceKey) (source string, list *registry.Service) {
	chosen := f.rules.Choose(k, f)
	return fallback.SourceName(k, chosen), f.Service(cmp.Or(chosen, k))
}

// stale reports whether a service borrows from a stale mirror afterwards.
func (f *forecast) stale(k registry.ServiceKey) bool {
	return f.rules.Stale(f.rules.Choose(k, f).Namespace)
}

// audience is the consumers of some services.
type audience struct {
	of         map[registry.ServiceKey][]*consumers.Consumer
	incomplete []string
}

// audienceOf takes sorted and distinct services.
func (a *API) audienceOf(c *rest.Call, keys []registry.ServiceKey) (out audience, err error) {
	if err := c.Request.Reserve(serviceBytes * len(keys)); err != nil || len(keys) == 0 {
		return out, err
	}
	census := a.census(c, consumers.Query{Services: keys})
	out = audience{map[registry.ServiceKey][]*consumers.Consumer{}, census.Incomplete}
	for i, one := range census.Consumers {
		out.of[one.Service] = append(out.of[one.Service], &census.Consumers[i])
	}
	return out, nil
}

// complete adds the consumers and the switches to the plan of a drain. Those who borrow a service count as its consumers.
func (f *forecast) complete(c *rest.Call, plan *apiv1.DrainPlan) error {
	keys := f.rules.WithBorrowers(slices.Collect(maps.Keys(f.changed)))
	keys = slices.DeleteFunc(keys, func(k registry.ServiceKey) bool {
		source, _ := f.api.State.Service(k).Source()
		return !fits(f.only, k.Namespace) && source.Namespace != f.only
	})
	audience, err := f.api.audienceOf(c, keys)
	if err != nil {
		return err
	}
	for i := range plan.Services {
		p := &plan.Services[i]
		key := keyOf(p.ServiceKey)
		p.Consumers = len(audience.of[key])
		p.FallsBackTo, _ = f.served(key)
		p.Stale = f.stale(key)
		for borrower := range f.rules.Borrowers(key) {
			if source, _ := f.api.State.Service(borrower).Source(); source == key {
				p.Consumers += len(audience.of[borrower])
			}
		}
	}
	plan.ListSwitches, plan.Incomplete = f.switches(c, keys, audience), append(audience.incomplete, f.api.uncounted(plan.Services)...)
	plan.Incomplete = append(plan.Incomplete, f.drainedCopies(plan.Services)...)
	return nil
}

// switches finds those of some services whose source would change, and the consumers that their fallback would leave with nothing.
func (f *forecast) switches(c *rest.Call, keys []registry.ServiceKey, audience audience) (out apiv1.ListSwitches) {
	names := f.api.view(c)
	for _, k := range keys {
		present := f.api.State.Service(k)
		from := fallback.From(present)
		to, list := f.served(k)
		if from == "" && f.rules.For(k) == nil || !fits(f.only, k.Namespace) {
			continue
		}
		if from != to {
			out.SwitchesTotal++
		}
		if from != to && c.MayRead(k) {
			out.Switches = append(out.Switches,
				apiv1.ListSwitch{ServiceKey: view.ServiceKey(k), From: from, To: to, Stale: f.stale(k), Serving: topology.Serving(list), Consumers: len(audience.of[k])})
		}
		for _, one := range audience.of[k] {
			if !one.Ignores(list) || one.Ignores(present.Served()) {
				continue
			}
			out.KeepOldListTotal++
			if len(out.KeepOldList) < maxKeepers && c.MayRead(k) {
				named := view.Consumer(*one, present, true)
				named.Application = names.Consumer(new(topology.PeerOf(&one.Identity)), k.Namespace).Text
				out.KeepOldList = append(out.KeepOldList, named)
			}
		}
	}
	slices.SortStableFunc(out.Switches, func(a, b apiv1.ListSwitch) int { return b.Consumers - a.Consumers })
	out.Switches = out.Switches[:min(len(out.Switches), maxSwitches)]
	return out
}
