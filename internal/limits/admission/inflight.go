package admission

import (
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// flight is a command that was checked and admitted.
type flight struct {
	cmd    command.Command
	demand usage.Demand
}

// inFlight sums the demands of the checked commands that have no outcome yet. Only bytes may be
// read without the gate's lock.
type inFlight struct {
	bytes      atomic.Int64
	naming     int64
	waiting    int64
	flights    map[*flight]struct{}
	namespaces map[string]registry.Amount
	// configs sums ConfigNeeds by namespace, and under "" for all.
	configs map[string]int64
}

// pending is what the commands in flight will add: to the state, to two of its domains and to one namespace.
type pending struct {
	bytes, naming, waiting int64
	namespace              registry.Amount
	configs                map[string]int64
	// ahead is what the earlier publishes of the same batch add to the client's holdings.
	ahead int64
}

func newInFlight() inFlight {
	return inFlight{flights: make(map[*flight]struct{}), namespaces: make(map[string]registry.Amount), configs: make(map[string]int64)}
}

// beside is what is pending as far as it matters for a demand.
func (in *inFlight) beside(d *usage.Demand, ahead int64) pending {
	return pending{bytes: in.bytes.Load(), naming: in.naming, waiting: in.waiting, namespace: in.namespaces[d.Service.Namespace], configs: in.configs, ahead: ahead}
}

func (in *inFlight) add(c command.Command, d usage.Demand) *flight {
	f := &flight{c, d}
	in.flights[f] = struct{}{}
	in.count(&f.demand, 1)
	return f
}

func (in *inFlight) remove(f *flight) {
	delete(in.flights, f)
	in.count(&f.demand, -1)
}

// refresh works all demands out again, which makes those of applied commands zero.
func (in *inFlight) refresh(v usage.View) {
	for f := range in.flights {
		before := f.demand
		f.demand = v.Demand(f.cmd)
		in.count(&f.demand, 1)
		in.count(&before, -1)
	}
}

// count adds or subtracts what a demand adds. What it frees is no room until it is applied.
func (in *inFlight) count(d *usage.Demand, sign int64) {
	in.bytes.Add(sign * max(d.Bytes(), 0))
	in.waiting += sign * d.Waiting
	in.naming += sign * max(d.Adds.Bytes, 0)
	for namespace, needs := range d.ConfigNeeds {
		for _, scope := range [...]string{namespace, ""} {
			if in.configs[scope] += sign * max(needs, 0); in.configs[scope] == 0 {
				delete(in.configs, scope)
			}
		}
	}
	sum := in.namespaces[d.Service.Namespace].Plus(registry.Amount{
		Instances: sign * max(d.Adds.Instances, 0), Services: sign * max(d.Adds.Services, 0), Bytes: sign * max(d.Adds.Bytes, 0),
	})
	if sum == (registry.Amount{}) {
		delete(in.namespaces, d.Service.Namespace)
	} else {
		in.namespaces[d.Service.Namespace] = sum
	}
}
