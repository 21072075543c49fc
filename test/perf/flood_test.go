package perf

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var (
	floodFor   = flag.Duration("flood", 10*time.Second, "how long each flood of BenchmarkFlood goes on after its first refusal")
	floodLimit = flag.String("gomemlimit", "450MiB", "GOMEMLIMIT of the nodes in BenchmarkFlood; empty leaves only the cap")
)

const (
	capKiB = 768 << 10
	// fillWithin bounds a flood that is never refused.
	fillWithin = 2 * time.Minute
	// budgetRefusal is in the response to a write beyond the state budget.
	budgetRefusal = "state budget exceeded"
)

var (
	floodMetadata = strings.Repeat("x", 16_000)
	lastWords     = regexp.MustCompile(`(?m)^(fatal error|runtime|panic|SIG).*`)
)

// flood is one run of BenchmarkFlood. All its clients have one address, as behind a NAT.
type flood struct {
	*nodes.Cluster
	b                      *testing.B
	sent, refused, unknown atomic.Int64 // writes of the flooding client
}

// flooder is one way to register without end. Its workers call send with numbers that never repeat.
type flooder struct {
	name    string
	workers int
	worker  func(f *flood, via *nodes.Node) (send func(n int64) error)
}

var flooders = []flooder{
	{"gRPC", 1, (*flood).overOneConnection},
	{"gRPC-small", 1, (*flood).withSmallInstances},
	{"gRPC-connections", 6, (*flood).overNewConnections},
	{"HTTP", 16, (*flood).overHTTP},
}

// BenchmarkFlood lets a client register instances without end, most with 16,000 bytes of metadata, at three
// nodes whose memory is capped at 768 MiB. It fails when a node ends, when the flood is never refused,
// or when another client is refused or loses an instance.
func BenchmarkFlood(b *testing.B) {
	capped := filepath.Join(b.TempDir(), "capped")
	script := fmt.Sprintf("#!/bin/sh\nulimit -d %d && GOMEMLIMIT=%s exec '%s' \"$@\"\n", capKiB, *floodLimit, binary(b))
	if err := os.WriteFile(capped, []byte(script), 0o700); err != nil {
		b.Fatal(err)
	}
	for _, how := range flooders {
		b.Run(how.name, func(b *testing.B) {
			f := &flood{Cluster: nodes.New(b, capped, 3, "--election-timeout=2s"), b: b}
			for _, n := range f.Nodes() {
				n.GRPC = f.FreeAddress()
				n.Start()
			}
			f.WaitReady(f.Nodes()...)
			f.run(how)
		})
	}
}

func (f *flood) run(how flooder) {
	others := f.newNeighbours()
	stop := f.start(how)
	defer stop()
	peak, whileRefused, end := 0, 0, time.Now().Add(fillWithin)
	for ticker := time.Tick(100 * time.Millisecond); time.Now().Before(end); <-ticker {
		peak = max(peak, f.largestRSS())
		if f.refused.Load() > 0 {
			if whileRefused++; whileRefused == 1 {
				end = time.Now().Add(*floodFor)
			}
		}
		others.register()
	}
	stop()
	if whileRefused == 0 {
		f.b.Fatalf("none of %d writes of the flood was refused", f.sent.Load())
	}
	others.check()
	state, _ := f.Leader().Metric(`rollcall_state_bytes{domain="naming"}`) // only printed
	budget, _ := f.Leader().Metric("rollcall_state_budget_bytes")
	fmt.Printf("%-17s %d writes, %d refused, %d failed otherwise; state %.0f of %.0f MiB; peak %d MiB resident\n",
		how.name, f.sent.Load(), f.refused.Load(), f.unknown.Load(), state/(1<<20), budget/(1<<20), peak>>20)
	fmt.Printf("%-17s other clients: %d instances, %d of them registered while the flood was refused; 0 refused, 0 lost, %d repeated\n",
		"", 3*others.rounds, 3*whileRefused, others.repeated)

	// A node that was emptied must be able to load the full state under the same cap.
	emptied := f.Followers()[0]
	emptied.Kill()
	emptied.Wipe()
	emptied.Start()
	f.Until("the emptied node is ready", func() bool { f.largestRSS(); return emptied.Ready() })
}

// largestRSS fails the benchmark when a node has ended.
func (f *flood) largestRSS() (largest int) {
	for _, n := range f.Nodes() {
		rss, err := n.RSS()
		if err != nil || !n.Running() {
			f.b.Fatalf("%s ended after %d writes of the flood; %s", n.ID, f.sent.Load(), lastWords.FindString(n.Log()))
		}
		largest = max(largest, rss)
	}
	return largest
}

// start floods through all nodes until stop is called.
func (f *flood) start(how flooder) (stop func()) {
	var workers sync.WaitGroup
	ctx, cancel := context.WithCancel(f.b.Context())
	through := append(f.Followers(), f.Leader())
	for w := range how.workers {
		send := how.worker(f, through[w%len(through)])
		workers.Go(func() {
			for ctx.Err() == nil {
				switch err := send(f.sent.Add(1)); {
				case err == nil:
				case strings.Contains(err.Error(), budgetRefusal):
					f.refused.Add(1)
				default:
					f.unknown.Add(1)
				}
			}
		})
	}
	return func() { cancel(); workers.Wait() }
}

// dial makes a connection that ends with the benchmark at the latest.
func (f *flood) dial(n *nodes.Node) (*simclient.Client, error) {
	c, err := simclient.Dial(f.b.Context(), simclient.Options{Addr: n.GRPC, Timeout: 10 * time.Second})
	if err == nil {
		f.b.Cleanup(c.Close)
	}
	return c, err
}

func (f *flood) mustDial(n *nodes.Node) (c *simclient.Client) {
	f.Until(n.ID+" takes a connection", func() bool {
		var err error
		c, err = f.dial(n)
		return err == nil
	})
	return c
}

func (f *flood) publishBatch(c *simclient.Client, n int64, size int, metadata string) error {
	batch := make([]simclient.Instance, size)
	for i := range batch {
		batch[i] = simclient.Instance{IP: "127.0.0.1", Port: i + 1, Metadata: map[string]string{"k": metadata}}
	}
	return c.Publish(f.b.Context(), fmt.Sprint("flood-", n), batch...)
}

func (f *flood) overOneConnection(via *nodes.Node) func(int64) error {
	c := f.mustDial(via)
	return func(n int64) error { return f.publishBatch(c, n, 50, floodMetadata) }
}

func (f *flood) withSmallInstances(via *nodes.Node) func(int64) error {
	c := f.mustDial(via)
	return func(n int64) error { return f.publishBatch(c, n, 1000, "v") }
}

func (f *flood) overNewConnections(via *nodes.Node) func(int64) error {
	return func(n int64) error {
		c, err := f.dial(via)
		if err != nil {
			return err
		}
		if err = f.publishBatch(c, n, 50, floodMetadata); err != nil {
			c.Close()
		}
		return err
	}
}

// overHTTP registers persistent instances, which stay without heartbeats, each in a service of its own.
func (f *flood) overHTTP(via *nodes.Node) func(int64) error {
	return func(n int64) error {
		return errorOf(via.Do(http.MethodPost, "/instance", url.Values{
			"serviceName": {fmt.Sprint("flood-", n)}, "ip": {"127.0.0.1"}, "port": {"1"}, "ephemeral": {"false"},
			"metadata": {"k=" + floodMetadata},
		}))
	}
}

func errorOf(a nodes.Answer, err error) error {
	if err == nil && !a.OK() {
		return errors.New(a.Body)
	}
	return err
}

// neighbours are ordinary clients: one over HTTP, one that keeps its connection, and ever new ones.
type neighbours struct {
	*flood
	steady           *simclient.Client
	rounds, repeated int
}

func (f *flood) newNeighbours() *neighbours {
	others := &neighbours{flood: f, steady: f.mustDial(f.Followers()[0])}
	others.register()
	return others
}

// register adds one instance for each kind of client. Like an SDK, it repeats a write that timed out.
func (o *neighbours) register() {
	o.rounds++
	ctx, via := o.b.Context(), o.Nodes()[o.rounds%3]
	instance, newcomer := simclient.Instance{IP: "127.0.0.1", Port: o.rounds}, o.mustDial(via)
	for kind, write := range map[string]func() error{
		"steady":   func() error { return o.steady.Publish(ctx, fmt.Sprint("steady-", o.rounds), instance) },
		"newcomer": func() error { return newcomer.Publish(ctx, "newcomers", instance) },
		"HTTP": func() error {
			return errorOf(via.Register(nodes.Instance{Service: "http", IP: "127.0.0.1", Port: o.rounds}.Lasting()))
		},
	} {
		o.Until("a registration of the "+kind+" client", func() bool {
			err := write()
			if err != nil {
				o.largestRSS()
				if o.repeated++; strings.Contains(err.Error(), budgetRefusal) {
					o.b.Fatalf("the %s client was refused in round %d: %v", kind, o.rounds, err)
				}
			}
			return err == nil
		})
	}
}

// check waits until every node lists every instance. No client reconnects, so what was lost stays lost.
func (o *neighbours) check() {
	want := map[string]int{"newcomers": o.rounds, "http": o.rounds}
	for round := range o.rounds {
		want[fmt.Sprint("steady-", round+1)] = 1
	}
	for _, n := range o.Nodes() {
		for service, count := range want {
			o.Until(fmt.Sprintf("%s lists %d instances of %s", n.ID, count, service), func() bool { return len(n.Keys(service)) == count })
		}
	}
}
