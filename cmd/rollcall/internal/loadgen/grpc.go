package loadgen

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/grpcapi/simclient"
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
	clients []*simclient.Client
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
	g := &grpcRun{run: r, addrs: addrs, clients: make([]*simclient.Client, r.opts.Instances), pushes: newPushes(r.opts)}
	defer g.disconnect()
	if r.opts.Op == OpGRPCIdle {
		return g.idle(ctx)
	}
	return g.push(ctx)
}

// phase measures work, and counts the instances that a node lacks afterwards.
func (g *grpcRun) phase(ctx context.Context, name string, work func()) (Report, error) {
	g.latencies, g.failed, g.first = nil, 0, nil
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
	report, err := g.phase(ctx, "register", func() { g.each(ctx, len(g.clients), g.connect) })
	if err == nil && g.first != nil {
		err = fmt.Errorf("connect the clients (%d of %d failed; check --grpc-addr and ulimit -n): %w",
			g.failed, len(g.clients), g.first)
	}
	return report, err
}

func (g *grpcRun) connect(ctx context.Context, i, _ int) (err error) {
	g.clients[i], err = simclient.Dial(ctx, simclient.Options{
		Addr: g.addrs[i%len(g.addrs)], Token: g.fleet.token, Timeout: answerTimeout,
		Pushed: func(hosts []simclient.Instance) { g.pushes.received(i, hosts) },
	})
	if err != nil {
		return err
	}
	return g.publish(ctx, i, nil)
}

func (g *grpcRun) publish(ctx context.Context, i int, metadata map[string]string) error {
	return g.clients[i].Publish(ctx, g.fleet.service(i), simclient.Instance{IP: ipOf(i), Port: 8080, Metadata: metadata})
}

func (g *grpcRun) disconnect() {
	var closing sync.WaitGroup
	for _, c := range g.clients {
		if c != nil {
			closing.Go(c.Close)
		}
	}
	closing.Wait()
}

// paced starts one request every gap for the run's duration, on Conns workers, and records how
// long each took.
func (g *grpcRun) paced(ctx context.Context, gap time.Duration, send func(n int) error) {
	var workers errgroup.Group
	workers.SetLimit(g.opts.Conns)
	began := time.Now()
	for n := 0; time.Duration(n)*gap < g.opts.Duration && time.Since(began) < g.opts.Duration; n++ {
		if !sleepUntil(ctx, began.Add(time.Duration(n)*gap)) {
			break
		}
		workers.Go(func() error {
			g.record(func() error { return send(n) })
			return nil
		})
	}
	_ = workers.Wait() // failures are recorded, not returned
}

// record runs one request and notes its outcome and latency. It is safe for concurrent use.
func (g *grpcRun) record(send func() error) {
	began := time.Now()
	g.note(send())
	took := time.Since(began)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.latencies = append(g.latencies, took)
}
