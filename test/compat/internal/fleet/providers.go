package main

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

// providers runs the providers of a plan and their instances.
type providers struct {
	world    *world
	plan     plan.Plan
	operator *operator
	log      *faultLog
	fail     context.CancelCauseFunc

	clients   []*client   // by provider; nil until opened
	instances []*instance // by the plan's number; nil until the provider is opened
	pending   sync.WaitGroup
	workers   sync.WaitGroup
}

func newProviders(w *world, p plan.Plan, log *faultLog, fail context.CancelCauseFunc) *providers {
	return &providers{world: w, plan: p, operator: &operator{nodes: w.nodes, log: log}, log: log, fail: fail,
		clients: make([]*client, len(p.Providers)), instances: make([]*instance, len(p.Instances))}
}

// open starts the providers with these roles. Those of one SDK open one after the other.
func (p *providers) open(ctx context.Context, sdks []sdk, roles ...plan.Role) error {
	err := each(sdks, func(_ int, k sdk) (err error) {
		for i, provider := range p.plan.Providers {
			if provider.SDK.Name == k.name && slices.Contains(roles, provider.Role) && err == nil {
				p.clients[i], err = p.world.open(ctx, k.name, provider.Name, provider.Node)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	for i, in := range p.plan.Instances {
		if provider := p.plan.Providers[in.Provider]; slices.Contains(roles, provider.Role) {
			worker := &instance{Instance: in, provider: provider, client: p.clients[in.Provider], operator: p.operator,
				log: p.log, queue: make(chan job, p.plan.StepsOf(i))}
			p.instances[i] = worker
			p.workers.Go(func() { worker.work(ctx, p.fail) })
		}
	}
	return nil
}

// schedule queues steps, timed from now, and does not block.
func (p *providers) schedule(steps []plan.Step) {
	start := time.Now()
	for _, s := range steps {
		p.pending.Add(1)
		p.instances[s.Instance].queue <- job{s.Change, start.Add(s.At), &p.pending}
	}
}

// wait returns when all scheduled steps are done.
func (p *providers) wait() { p.pending.Wait() }

// close waits for the workers. The context of open must have ended.
func (p *providers) close() {
	for _, in := range p.instances {
		if in != nil {
			close(in.queue)
		}
	}
	p.workers.Wait()
}

func (p *providers) gates(role plan.Role) (gates []*gate.Gate) {
	for i, c := range p.clients {
		if p.plan.Providers[i].Role == role {
			gates = append(gates, c.gate)
		}
	}
	return gates
}

func (p *providers) histories() (all []judge.Instance) {
	for _, in := range p.instances {
		if in != nil {
			all = append(all, in.history())
		}
	}
	return all
}

func (p *providers) links() map[string][]gate.Link {
	links := map[string][]gate.Link{}
	for i, c := range p.clients {
		if c != nil {
			links[p.plan.Providers[i].Name] = c.gate.Links()
		}
	}
	return links
}

func (p *providers) requests() map[string][]gate.Request {
	requests := map[string][]gate.Request{}
	for i, c := range p.clients {
		if c != nil {
			requests[p.plan.Providers[i].Name] = c.gate.Requests()
		}
	}
	return requests
}
