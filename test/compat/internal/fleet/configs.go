package main

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const (
	// changingID gets a new version all through the faults, and every SDK listens to it.
	changingID = "fleet-changing"
	// constantID is published once, and every SDK reads it again and again.
	constantID = "fleet-constant"

	publishEvery = time.Second
)

// configs runs a publisher, and a configuration client of each SDK.
type configs struct {
	publisher *publisher
	clients   []*configClient
	running   sync.WaitGroup
}

// start publishes the first versions and connects the clients to a node.
func (c *configs) start(ctx context.Context, w *world, sdks []sdk, log *faultLog, node int) error {
	c.publisher = &publisher{operator: operator{nodes: w.nodes, log: log, web: http.Client{Timeout: 5 * time.Second}}}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := errors.Join(c.publisher.insist(ctx, constantID), c.publisher.insist(ctx, changingID)); err != nil {
		return err
	}
	c.clients = make([]*configClient, len(sdks))
	return each(sdks, func(i int, k sdk) (err error) {
		if c.clients[i], err = openConfigs(ctx, w, k.name, k.name+"-configs", node); err == nil {
			err = c.clients[i].listen(ctx)
		}
		return err
	})
}

// follow waits until each client has its snapshots, and then watches them until the context ends.
func (c *configs) follow(ctx context.Context) error {
	for _, client := range c.clients {
		if err := cluster.Poll(stepTimeout, client.sdk.name+" has no snapshots", client.hasSnapshots); err != nil {
			return err
		}
		c.running.Go(func() { client.follow(ctx) })
	}
	return nil
}

// during publishes new versions for as long as do takes.
func (c *configs) during(ctx context.Context, do func() error) error {
	ctx, stop := context.WithCancel(ctx)
	var publishing sync.WaitGroup
	defer publishing.Wait()
	defer stop()
	publishing.Go(func() {
		for sleep(ctx, publishEvery) {
			_ = c.publisher.publish(context.WithoutCancel(ctx), changingID) // a version may be missing
		}
	})
	return do()
}

// finish publishes the last two versions at once: Go and Python can overlook a change that is pushed while
// they handle the one before.
func (c *configs) finish(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return errors.Join(c.publisher.insist(ctx, changingID), c.publisher.insist(ctx, changingID))
}

// wait returns when the clients have stopped.
func (c *configs) wait() { c.running.Wait() }

func (c *configs) gates() (gates []*gate.Gate) {
	for _, client := range c.clients {
		gates = append(gates, client.gate)
	}
	return gates
}

// pollers are the HTTP clients, which may hear of a change from one node and read it from another.
func (c *configs) pollers() (pollers []poller) {
	for _, client := range c.clients {
		if client.sdk.heartbeats {
			pollers = append(pollers, client.gate)
		}
	}
	return pollers
}

// history must not be called during a publish.
func (c *configs) history() versions.History {
	h := versions.History{Acknowledged: c.publisher.acknowledged, Last: c.publisher.last}
	for _, client := range c.clients {
		h.Clients = append(h.Clients, client.view())
	}
	return h
}
