package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

const (
	// quietFor is the least time from the last episode to the verdict. With the episode's rest it outlasts
	// the session TTL, so that an instance which lives only on a lost session's grace shows.
	quietFor = 28 * time.Second
	// convergeWithin is how long the last lists may take to become exact. Python's redo timer sets it.
	convergeWithin = 50 * time.Second
)

// history is all that a run observed.
type history struct {
	Start, End time.Time
	Plan       plan.Plan
	Nodes      []string // their ids, by the numbers used here
	Faults     []faultEntry
	Links      map[string][]gate.Link    // by client
	Requests   map[string][]gate.Request // over HTTP, by provider
	Restarts   map[string][]agent.Line   // of SDK tasks, by client
	Instances  []judge.Instance
	Consumers  []judge.Consumer
	Configs    versions.History
}

// fleet is one run.
type fleet struct {
	settings
	start     time.Time
	plan      plan.Plan
	world     *world
	log       *faultLog
	providers *providers
	consumers *consumers
	configs   *configs
}

// run carries out the plan of a seed. The history is nil if it failed before the first fault.
func run(ctx context.Context, s settings, dir string) (*history, error) {
	var sdks []plan.SDK
	for _, k := range s.namingSDKs() {
		sdks = append(sdks, plan.SDK{Name: k.name, Heartbeats: k.heartbeats})
	}
	f := &fleet{settings: s, start: time.Now(), plan: plan.New(s.seed, sdks), world: &world{}, log: &faultLog{}, consumers: &consumers{}, configs: &configs{}}
	defer f.world.close()
	if err := f.world.start(ctx, s, dir, func(c *cluster.Cluster) error { c.ServeDNS(); return nil }); err != nil {
		return nil, err
	}
	ctx, fail := context.WithCancelCause(ctx)
	f.providers = newProviders(f.world, f.plan, f.log, fail)
	defer f.configs.wait()
	defer f.consumers.wait()
	defer f.providers.close()
	defer fail(nil)
	if err := f.setUp(ctx, fail); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	err := f.configs.during(ctx, func() error { return f.episodes(ctx) })
	if err == nil {
		err = f.lastSteps(ctx)
	}
	if err != nil {
		return f.history(), cmp.Or(context.Cause(ctx), err)
	}
	return f.converge(ctx), context.Cause(ctx)
}

func (f *fleet) setUp(ctx context.Context, fail context.CancelCauseFunc) error {
	if err := f.configs.start(ctx, f.world, f.sdks, f.log, f.plan.Episodes[0].Node); err != nil {
		return err
	}
	// Before the providers open: a wait after that would shift Python's redo timer against the faults.
	if err := f.configs.follow(ctx); err != nil {
		return err
	}
	if err := f.providers.open(ctx, f.namingSDKs(), plan.Steady, plan.Flaky, plan.Leaver); err != nil {
		return err
	}
	f.providers.schedule(f.plan.Setup)
	f.providers.wait()
	err := f.consumers.start(ctx, f.world, f.plan, f.namingSDKs(), f.log, fail)
	f.world.release()
	sleep(ctx, sampleEvery) // the pushes that follow the subscriptions arrive before the first fault
	return err
}

func (f *fleet) episodes(ctx context.Context) error {
	j := &injector{world: f.world, log: f.log, pollers: slices.Concat(f.consumers.pollers(), f.configs.pollers()),
		cuts: slices.Concat(f.consumers.gates(), f.configs.gates(), f.providers.gates(plan.Flaky))}
	for _, e := range f.plan.Episodes {
		node, err := j.target(e)
		if err != nil {
			return err
		}
		what := string(e.Fault)
		if e.Fault.HasTarget() {
			what += ", " + f.world.nodes[node].ID
		}
		fmt.Printf("      %5.1f s  %s (%.1f s), %d calls\n", time.Since(f.start).Seconds(), what, e.Hold.Seconds(), len(e.Steps))
		f.providers.schedule(e.Steps)
		if err := j.inject(ctx, e, node); err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
	return nil
}

// lastSteps lets the doomed hosts die, finishes all calls and waits out the quiet time.
func (f *fleet) lastSteps(ctx context.Context) error {
	start := time.Now()
	if err := f.providers.open(ctx, f.namingSDKs(), plan.Doomed); err != nil {
		return err
	}
	f.providers.schedule(slices.Concat(f.plan.LastSetup, f.plan.Deaths))
	f.providers.wait()
	err := f.configs.finish(ctx)
	sleep(ctx, time.Until(start.Add(quietFor)))
	return err
}

// converge returns the history as soon as every consumer's last list is exact and every listener has the last version, or the time is up.
func (f *fleet) converge(ctx context.Context) *history {
	for end := time.Now().Add(convergeWithin - quietFor); ; {
		h := f.history()
		exact := !slices.ContainsFunc(judge.Judge(h.Instances, h.Consumers).Findings, func(f judge.Finding) bool { return f.Final })
		if exact && len(h.Configs.Behind()) == 0 || time.Now().After(end) || !sleep(ctx, sampleEvery) {
			return h
		}
	}
}

func (f *fleet) history() *history {
	h := &history{Start: f.start, Plan: f.plan, Consumers: f.consumers.views(), Instances: f.providers.histories(),
		Links: f.providers.links(), Restarts: f.world.restarts(), Faults: f.log.all(), Configs: f.configs.history(), End: time.Now()}
	h.Requests = f.providers.requests()
	for _, s := range f.consumers.subscribers {
		h.Links[s.sdk.name+"-consumer"] = s.gate.Links()
	}
	for _, n := range f.world.nodes {
		h.Nodes = append(h.Nodes, n.ID)
	}
	return h
}
