package main

import (
	"context"
	"path/filepath"
	"sync"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

// consumers runs a subscriber of each SDK, a watcher and a DNS resolver.
type consumers struct {
	subscribers []*subscriber
	watcher     *watcher
	resolver    *resolver
	running     sync.WaitGroup
}

// start connects all consumers to the node that fails first. They run until the context ends, and report
// errors to fail.
func (c *consumers) start(ctx context.Context, w *world, p plan.Plan, sdks []sdk, log *faultLog, fail context.CancelCauseFunc) error {
	node := p.Episodes[0].Node
	c.subscribers = make([]*subscriber, len(sdks))
	err := each(sdks, func(i int, k sdk) error {
		ctx, cancel := context.WithTimeout(ctx, stepTimeout)
		defer cancel()
		client, err := w.open(ctx, k.name, k.name+"-consumer", node)
		if err != nil {
			return err
		}
		c.subscribers[i] = &subscriber{client: client, log: log, sdkLog: filepath.Join(w.cluster.Dir, k.name+".err"), services: p.Services}
		return c.subscribers[i].subscribe(ctx)
	})
	if err != nil {
		return err
	}
	g, err := w.newGate()
	if err != nil {
		return err
	}
	c.watcher, c.resolver = &watcher{gate: g, log: log}, &resolver{nodes: w.nodes, log: log, services: p.Services}
	for _, s := range c.subscribers {
		c.running.Go(func() { fail(s.follow(ctx)) })
	}
	c.running.Go(func() { fail(c.watcher.follow(ctx, node)) })
	c.running.Go(func() { c.resolver.follow(ctx, node) })
	return nil
}

// wait returns when the consumers have stopped.
func (c *consumers) wait() { c.running.Wait() }

func (c *consumers) gates() []*gate.Gate {
	gates := []*gate.Gate{c.watcher.gate}
	for _, s := range c.subscribers {
		gates = append(gates, s.gate)
	}
	return gates
}

func (c *consumers) pollers() []poller {
	pollers := []poller{c.resolver}
	for _, s := range c.subscribers {
		if s.sdk.heartbeats {
			pollers = append(pollers, s.gate)
		}
	}
	return pollers
}

func (c *consumers) views() []judge.Consumer {
	views := []judge.Consumer{c.watcher.view(), c.resolver.view()}
	for _, s := range c.subscribers {
		views = append(views, s.views()...)
	}
	return views
}
