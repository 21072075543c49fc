package plan

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

const (
	busyServices = 10
	busySize     = 6 // instances of a busy service, about half of them registered at a time
	churnEvery   = 400 * time.Millisecond
)

// generator builds a plan and tracks the state that its steps lead to.
type generator struct {
	Plan
	*script
	rand   *rand.Rand
	sdks   []SDK
	steady []int   // providers
	busy   [][]int // the instances of each busy service
}

// New returns the plan of a seed. Whatever the seed, it has
//   - instances of every SDK that an operator drains or edits at the start, and that nobody touches again;
//   - providers of every gRPC SDK that deregister within about a second of their node's stop or kill;
//   - for every episode a service that changes only then, so that no later push repairs its list.
func New(seed uint64, sdks []SDK) Plan {
	g := &generator{rand: rand.New(rand.NewPCG(seed, 0)), sdks: sdks}
	g.script = newScript(&g.Plan, g.rand)
	for _, sdk := range sdks {
		for node := range Nodes {
			g.steady = append(g.steady, g.provider(sdk, Steady, node))
		}
	}
	g.faults()
	g.busyServices()
	g.hooks()
	g.leavers(&g.Episodes[0])
	g.leavers(&g.Episodes[1])
	for i := range g.Episodes {
		g.replaceOnce(&g.Episodes[i])
		g.churn(&g.Episodes[i])
	}
	service := g.service("doomed")
	for _, sdk := range sdks {
		in := g.instance(service, g.provider(sdk, Doomed, g.rand.IntN(Nodes)))
		g.LastSetup = append(g.LastSetup, g.register(0, in))
		g.Deaths = append(g.Deaths, Step{g.between(1, 2), in, judge.Change{Op: judge.Die}})
	}
	return g.Plan
}

// faults begins with the stop and the kill of two different nodes, while all clients are still where
// they were placed.
func (g *generator) faults() {
	nodes, target := g.rand.Perm(Nodes), func() int { return pick(g.rand, []int{Leader, Busiest}) }
	first := []Episode{
		{Fault: Stop, Node: nodes[0], Hold: g.between(2, 6)},
		{Fault: Kill, Node: nodes[1], Hold: g.between(2, 6)},
	}
	rest := []Episode{
		{Fault: Pause, Node: target(), Hold: g.between(5, 8)},
		{Fault: Partition, Node: target(), Hold: g.between(8, 12)},
		{Fault: PauseAll, Hold: g.between(10, 13)},
		{Fault: pick(g.rand, []Fault{KillAll, RestartAll}), Hold: g.between(1, 3)},
		{Fault: PauseClients, Hold: 10 * time.Second},
		{Fault: CutClients, Hold: g.between(2, 3)},
	}
	for _, part := range [][]Episode{first, rest} {
		g.rand.Shuffle(len(part), func(i, j int) { part[i], part[j] = part[j], part[i] })
	}
	g.Episodes = slices.Concat(first, rest)
}

func (g *generator) busyServices() {
	for range busyServices {
		service := g.service("busy")
		var members []int
		for i, p := range g.others(service, busySize) {
			members = append(members, g.instance(service, p))
			if i%2 == 0 {
				g.Setup = append(g.Setup, g.register(0, members[i]))
			}
		}
		g.busy = append(g.busy, members)
	}
}

// hooks drains one instance and edits another, for a steady and a flaky provider of each SDK.
func (g *generator) hooks() {
	drained, edited := g.service("drained"), g.service("edited")
	e := &g.Episodes[0]
	for _, sdk := range g.sdks {
		for _, role := range []Role{Steady, Flaky} {
			p := g.provider(sdk, role, g.rand.IntN(Nodes))
			a, b := g.instance(drained, p), g.instance(edited, p)
			g.Setup = append(g.Setup, g.register(0, a), g.register(0, b))
			e.Steps = append(e.Steps, g.enable(g.between(0, 4), a, false), g.edit(g.between(0, 4), b))
		}
	}
}

// leavers places two providers of each gRPC SDK at the episode's node. One of them is drained first.
func (g *generator) leavers(e *Episode) {
	service := g.service("leaving")
	for _, sdk := range g.sdks {
		if sdk.Heartbeats {
			continue
		}
		for i := range 2 {
			in := g.instance(service, g.provider(sdk, Leaver, e.Node))
			g.Setup = append(g.Setup, g.register(0, in))
			if i == 1 {
				e.Steps = append(e.Steps, g.enable(0, in, false))
			}
			e.Steps = append(e.Steps, g.deregister(g.between(0.3, 1.2), in))
		}
	}
}

// replaceOnce replaces an instance of a service that changes at no other time.
func (g *generator) replaceOnce(e *Episode) {
	service := g.service("calm")
	providers := g.others(service, 2)
	old, successor := g.instance(service, providers[0]), g.instance(service, providers[1])
	g.Setup = append(g.Setup, g.register(0, old))
	e.Steps = append(e.Steps, g.register(g.between(0.2, 0.6), successor), g.deregister(g.between(0.6, 1), old))
}

func (g *generator) churn(e *Episode) {
	for at := time.Duration(0); at < e.Hold+Rest; at += churnEvery {
		members := pick(g.rand, g.busy)
		e.Steps = append(e.Steps, g.change(at, pick(g.rand, members), pick(g.rand, members))...)
	}
}

// change returns random steps that fit the state of an instance. other may become its successor.
func (g *generator) change(at time.Duration, in, other int) []Step {
	if !g.registered[in] {
		return []Step{g.register(at, in)}
	}
	switch choice := g.rand.IntN(5); {
	case choice == 0:
		return []Step{g.register(at, in)}
	case choice == 1:
		return []Step{g.edit(at, in)}
	case choice == 2:
		return []Step{g.enable(at, in, g.drained[in])}
	case choice == 3 && !g.registered[other]:
		return []Step{g.register(at, other), g.enable(at, in, false), g.deregister(at+g.between(0.5, 2), in)}
	}
	return []Step{g.deregister(at, in)}
}

// service adds a service with one instance that never changes. The Java 1.4 SDK polls an empty service
// only once a minute, which is longer than a run waits.
func (g *generator) service(kind string) string {
	name := fmt.Sprintf("%s-%d", kind, len(g.Services))
	g.Services = append(g.Services, name)
	g.Setup = append(g.Setup, g.register(0, g.instance(name, pick(g.rand, g.steady))))
	return name
}

// others picks n steady providers without an instance in the service: a connection holds one at most.
func (g *generator) others(service string, n int) []int {
	free := slices.DeleteFunc(slices.Clone(g.steady), func(p int) bool {
		return slices.ContainsFunc(g.Instances, func(in Instance) bool { return in.Service == service && in.Provider == p })
	})
	g.rand.Shuffle(len(free), func(i, j int) { free[i], free[j] = free[j], free[i] })
	return free[:min(n, len(free))]
}

func (g *generator) provider(sdk SDK, role Role, node int) int {
	n := len(g.Providers)
	g.Providers = append(g.Providers, Provider{fmt.Sprintf("%s-%s-%d", sdk.Name, role, n), sdk, role, node})
	return n
}

func (g *generator) instance(service string, provider int) int {
	n := len(g.Instances)
	g.Instances = append(g.Instances, Instance{service, fmt.Sprintf("127.9.%d.%d", n/250, n%250+1), provider})
	return n
}

// between returns a random duration; the bounds are seconds.
func (g *generator) between(low, high float64) time.Duration {
	return time.Duration((low + g.rand.Float64()*(high-low)) * float64(time.Second))
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }
