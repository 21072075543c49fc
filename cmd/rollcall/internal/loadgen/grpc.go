package loadgen

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

const (
	// grpcOffset is how far above its HTTP port clients look for a node's gRPC port.
	grpcOffset = 1000
	// maxClients bounds a gRPC fleet; each client takes a socket.
	maxClients = 50_000
)

// grpcRun is a run of gRPC clients. Client i has a connection of its own to node i, modulo the
// nodes, and publishes instance i. Closing the connections removes the instances.
type grpcRun struct {
	*run
	addrs   []string
	clients connections
	pushes  *pushes
}

// grpcAddrs returns the gRPC address of each node.
func (o Options) grpcAddrs() (addrs []string, err error) {
	if len(o.GRPCAddrs) > 0 {
		if len(o.GRPCAddrs) != len(o.Addrs) {
			return nil, fmt.Errorf("--grpc-addr: names %d nodes, --addr %d", len(o.GRPCAddrs), len(o.Addrs))
		}
		return o.GRPCAddrs, nil
	}
	for _, addr := range o.Addrs {
		host, text, _ := net.SplitHostPort(addr) // then text is no number either
		port, err := strconv.Atoi(text)
		if err != nil {
			return nil, fmt.Errorf("--addr %q: must be host:port", addr)
		}
		addrs = append(addrs, net.JoinHostPort(host, strconv.Itoa(port+grpcOffset)))
	}
	return addrs, nil
}

// loadGRPC runs one of the gRPC loads. Its report is that of the main phase, with all phases in it.
func (r *run) loadGRPC(ctx context.Context) (Report, error) {
	addrs, err := r.opts.grpcAddrs()
	if err != nil {
		return Report{}, err
	}
	g := &grpcRun{run: r, addrs: addrs, clients: make(connections, r.opts.Instances), pushes: newPushes(r.opts)}
	defer g.clients.close()
	if r.opts.Op == OpGRPCIdle {
		return g.idle(ctx)
	}
	return g.push(ctx)
}

// phase measures work, and counts the instances that a node lacks afterwards.
func (g *grpcRun) phase(ctx context.Context, name string, work func() tally) (Report, error) {
	report, err := g.timed(ctx, name, work)
	if err != nil {
		return report, err
	}
	report.Op, report.Conns = name, len(g.clients)
	report.Unhealthy, err = g.fleet.worstMissing(ctx)
	return report, err
}

// register connects the fleet. Later phases need every client, so a failure ends the run.
func (g *grpcRun) register(ctx context.Context) (Report, error) {
	var t tally
	report, err := g.phase(ctx, "register", func() tally {
		t = g.each(ctx, len(g.clients), g.connect)
		return t
	})
	if err == nil && t.first != nil {
		err = fmt.Errorf("connect the clients (%d of %d failed; check --grpc-addr and ulimit -n): %w",
			t.failed, len(g.clients), t.first)
	}
	return report, err
}

func (g *grpcRun) connect(ctx context.Context, i, _ int) (err error) {
	g.clients[i], err = g.fleet.dial(ctx, ctx, simclient.Options{
		Addr:   g.addrs[i%len(g.addrs)],
		Pushed: func(hosts []simclient.Instance) { g.pushes.received(i, hosts) },
	}, func(ctx context.Context, c *simclient.Client) error {
		g.clients[i] = c
		return g.publish(ctx, i, nil)
	})
	return err
}

func (g *grpcRun) publish(ctx context.Context, i int, metadata map[string]string) error {
	return g.clients[i].Publish(ctx, g.fleet.service(i), simclient.Instance{IP: ipOf(i), Port: 8080, Metadata: metadata})
}

// paced is a loop that starts one request every gap for the run's duration.
func (g *grpcRun) paced(gap time.Duration, send func(ctx context.Context, n, worker int) error) loop {
	return loop{
		workers: g.opts.Conns, n: int((g.opts.Duration + gap - 1) / gap), window: g.opts.Duration,
		due: func(n int) time.Duration { return time.Duration(n) * gap }, send: send,
	}
}
