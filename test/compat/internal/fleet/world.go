package main

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const group = "DEFAULT_GROUP"

// world owns the processes and the network of one run.
type world struct {
	cluster   *cluster.Cluster
	relay     *cluster.Relay
	nodes     []*cluster.Node // the first leader first; plans and gates use these numbers
	processes map[string]*process

	mu         sync.Mutex
	gates      []*gate.Gate
	supervised []*agent.Feed
}

// process is the agent that runs all clients of one SDK.
type process struct {
	sdk
	agent *agent.Agent
}

// client is an SDK client behind its own gate.
type client struct {
	*agent.Client
	sdk  sdk
	gate *gate.Gate
}

// start runs three nodes with default settings plus what prepare changes, and the agents. Call close also after an error.
func (w *world) start(ctx context.Context, s settings, dir string, prepare func(*cluster.Cluster) error) (err error) {
	if w.cluster, err = cluster.New(s.binary, dir); err != nil {
		return err
	}
	if w.relay, err = cluster.NewRelay(w.cluster); err != nil {
		return err
	}
	if err := prepare(w.cluster); err != nil {
		return err
	}
	w.processes = map[string]*process{}
	for _, k := range s.sdks {
		w.processes[k.name] = &process{sdk: k}
	}
	if err := w.cluster.StartAll(); err != nil {
		return err
	}
	err = each(s.sdks, func(_ int, k sdk) (err error) {
		w.processes[k.name].agent, err = agent.Start(ctx, k.name, k.command, filepath.Join(dir, k.name))
		return err
	})
	leader, errLeader := w.cluster.Leader()
	first := max(0, slices.Index(w.cluster.Nodes, leader))
	w.nodes = slices.Concat(w.cluster.Nodes[first:], w.cluster.Nodes[:first])
	return errors.Join(err, errLeader)
}

func (w *world) close() {
	for _, p := range w.processes {
		if p.agent != nil {
			p.agent.Kill()
		}
	}
	if w.relay != nil {
		w.cluster.Close()
		w.relay.Close()
	}
	for _, g := range w.gates {
		g.Close()
	}
}

// newGate opens a gate at the next address of 127.78.0.0/24.
func (w *world) newGate() (*gate.Gate, error) {
	var nodes []netip.AddrPort
	for _, n := range w.nodes {
		nodes = append(nodes, netip.MustParseAddrPort(n.HTTP))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	g, err := gate.Open(netip.AddrFrom4([4]byte{127, 78, 0, byte(len(w.gates) + 1)}), nodes)
	if err == nil {
		w.gates = append(w.gates, g)
	}
	return g, err
}

// open makes a client that knows all nodes, and that reaches the given one until release.
func (w *world) open(ctx context.Context, sdkName, name string, node int) (*client, error) {
	g, err := w.newGate()
	if err != nil {
		return nil, err
	}
	g.Steer(node)
	p := w.processes[sdkName]
	c, err := p.agent.Open(ctx, name, g.Servers(), "")
	if err == nil && p.agent.Has("supervise") {
		var restarts *agent.Feed
		restarts, err = c.Supervise(ctx)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.supervised = append(w.supervised, restarts)
	}
	return &client{c, p.sdk, g}, err
}

// restarts returns the background tasks of SDKs that died, by client.
func (w *world) restarts() map[string][]agent.Line {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string][]agent.Line{}
	for _, f := range w.supervised {
		for _, l := range f.Since(0) {
			all[l.Client] = append(all[l.Client], l)
		}
	}
	return all
}

// release lets all clients choose their nodes from now on.
func (w *world) release() { w.onGates(func(g *gate.Gate) { g.Steer(gate.Any) }) }

func (w *world) onGates(do func(*gate.Gate)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, g := range w.gates {
		do(g)
	}
}

// busiest returns the node with the most open gRPC connections of providers and subscribers.
func (w *world) busiest() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	open := make([]int, len(w.nodes))
	for _, g := range w.gates {
		for _, l := range g.Links() {
			if l.EndedBy == "" && len(l.Sent)+len(l.Subscriptions) > 0 {
				open[l.Node]++
			}
		}
	}
	return slices.Index(open, slices.Max(open))
}

// each runs do for all items at once and joins the errors.
func each[T any](items []T, do func(int, T) error) error {
	errs := make([]error, len(items))
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { errs[i] = do(i, item) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// sleep reports false when the context ended first.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
