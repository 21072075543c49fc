package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge/versions"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// configClient is an SDK's configuration client behind its own gate.
type configClient struct {
	*agent.Configs
	sdk  sdk
	gate *gate.Gate
	feed *agent.Feed

	mu    sync.Mutex
	reads []versions.Sighting
	lost  []time.Time
}

// openConfigs is world.open for a configuration client.
func openConfigs(ctx context.Context, w *world, sdkName, name string, node int) (*configClient, error) {
	g, err := w.newGate()
	if err != nil {
		return nil, err
	}
	g.Steer(node)
	p := w.processes[sdkName]
	c, err := p.agent.OpenConfigs(ctx, name, g.Servers(), "", agent.Account{})
	if err == nil && p.agent.Has("supervise") {
		_, err = c.Supervise(ctx)
	}
	return &configClient{Configs: c, sdk: p.sdk, gate: g}, err
}

// listen waits until the client has connected, and adds its listener.
func (c *configClient) listen(ctx context.Context) (err error) {
	// A new gRPC client refuses calls until it has connected.
	for content, err := c.Read(ctx, constantID); content == ""; content, err = c.Read(ctx, constantID) {
		if !sleep(ctx, attemptPause) {
			return fmt.Errorf("%s read nothing of %s: %v", c.sdk.name, constantID, err)
		}
	}
	c.feed, err = c.Listen(ctx, changingID)
	return err
}

func (c *configClient) hasSnapshots() bool {
	_, changing := c.Snapshot(changingID)
	_, constant := c.Snapshot(constantID)
	return changing && constant
}

// follow reads and looks at the snapshot files until the context ends. A read may fail during a fault.
func (c *configClient) follow(ctx context.Context) {
	for sleep(ctx, sampleEvery) {
		content, err := c.Read(ctx, constantID)
		kept := c.hasSnapshots()
		c.mu.Lock()
		if err == nil {
			c.reads = append(c.reads, versions.Sighting{At: time.Now(), Content: content})
		}
		if !kept {
			c.lost = append(c.lost, time.Now())
		}
		c.mu.Unlock()
	}
}

func (c *configClient) view() versions.Client {
	v := versions.Client{Name: c.sdk.name}
	for _, l := range c.feed.Since(0) {
		v.Callbacks = append(v.Callbacks, versions.Sighting{At: time.UnixMicro(l.Began), Content: l.Content})
	}
	v.Snapshot, _ = c.Snapshot(changingID)
	c.mu.Lock()
	defer c.mu.Unlock()
	v.Reads, v.SnapshotLost = slices.Clone(c.reads), slices.Clone(c.lost)
	return v
}
