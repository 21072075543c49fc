package perf

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	rolloutService     = "rolling"
	rolloutInstances   = 2_000
	rolloutSubscribers = 500
	rolloutRate        = 20 // changes a second
	rolloutPhase       = 10 * time.Second
	// firstReplacement numbers the instances that come, so that each is the last of the list.
	firstReplacement = 9 << 8
	// quietServices each change once in quietGap, in turn.
	quietServices = 10
	quietGap      = 200 * time.Millisecond
	// sdkTimeout is how long the Java SDK waits for a response.
	sdkTimeout = 3 * time.Second
)

var pushBudget = flag.Int("push-budget", 0, "the nodes' --push-budget in BenchmarkRollout; 0 leaves the default")

// BenchmarkRollout replaces instances of a large service with many gRPC subscribers, and prints what
// that does to unrelated services. This build fails for a failed write, a dropped subscriber, or one
// without the final list.
func BenchmarkRollout(b *testing.B) {
	if *previous != "" {
		b.Run("previous", func(b *testing.B) { startRollout(b, *previous).measure(false) })
	}
	for _, name := range []string{"plain", "gzip"} {
		b.Run(name, func(b *testing.B) {
			var flags []string
			if *pushBudget > 0 {
				flags = []string{"--push-budget", strconv.Itoa(*pushBudget)}
			}
			if missed := startRollout(b, binary(b), flags...).measure(name == "gzip"); missed > 0 {
				b.Errorf("%d writes, pushes or subscribers were lost", missed)
			}
		})
	}
}

type rollout struct {
	*nodes.Cluster
	b       *testing.B
	writes  atomic.Int64
	failed  atomic.Int64
	quiet   []*quietService
	rolling *simclient.Client
}

func startRollout(b *testing.B, path string, flags ...string) *rollout {
	r := &rollout{Cluster: nodes.New(b, path, 3), b: b}
	r.AddArgs(flags...)
	for _, n := range r.Nodes() {
		n.GRPC = r.FreeAddress()
		n.Start()
	}
	r.WaitReady(r.Nodes()...)
	var stable []simclient.Instance
	for i := range rolloutInstances {
		stable = append(stable, rolloutInstance(i))
	}
	r.rolling = r.dial(1, nil)
	r.must(r.dial(0, nil).Publish(b.Context(), rolloutService, stable[1:]...))
	r.must(r.rolling.Publish(b.Context(), rolloutService, stable[0]))
	for i := range quietServices {
		q := &quietService{name: fmt.Sprint("quiet-", i), writer: r.dial(i, nil), seen: make(chan time.Time, 1)}
		_, err := r.dial(i+1, q.pushed).Subscribe(b.Context(), q.name)
		r.must(err)
		r.quiet = append(r.quiet, q)
	}
	return r
}

// rolloutInstance takes 300 bytes in a list.
func rolloutInstance(i int) simclient.Instance {
	return simclient.Instance{IP: fmt.Sprintf("127.1.%d.%d", i>>8, i&255), Port: 8080,
		Metadata: map[string]string{"version": "2026.12.1", "zone": "eu-central-1a",
			"pod": fmt.Sprintf("rolling-%08x", uint32(i)*2654435761)}}
}

func (r *rollout) must(err error) {
	if err != nil {
		r.b.Fatal(err)
	}
}

func (r *rollout) dial(i int, pushed func([]simclient.Instance)) *simclient.Client {
	c, err := simclient.Dial(r.b.Context(), simclient.Options{Addr: r.Nodes()[i%3].GRPC, Timeout: sdkTimeout, Pushed: pushed})
	r.must(err)
	r.b.Cleanup(c.Close)
	return c
}

// write publishes one instance in place of the client's last, and reports whether that succeeded.
func (r *rollout) write(c *simclient.Client, service string, in simclient.Instance) bool {
	r.writes.Add(1)
	err := c.Publish(r.b.Context(), service, in)
	if err != nil {
		r.failed.Add(1)
	}
	return err == nil
}

// measure prints the figures and returns the number of things that were lost.
func (r *rollout) measure(gzip bool) (missed int) {
	audience := subscribeAll(r.b, r.Nodes(), rolloutService, rolloutSubscribers, gzip)
	for seen := int64(-1); seen != audience.lists.Load(); time.Sleep(time.Second) { // a push may follow each subscription
		seen = audience.lists.Load()
	}
	idle := r.probe()

	const cpu = "process_cpu_seconds_total"
	used, lists, bytes, began := total(r.b, cpu, r.Nodes()...), audience.lists.Load(), audience.wire.Load(), time.Now()
	var busy latencies
	var prober sync.WaitGroup
	prober.Go(func() { busy = r.probe() })
	changes, last := r.roll()
	took := time.Since(began).Seconds()
	used, lists, bytes = total(r.b, cpu, r.Nodes()...)-used, audience.lists.Load()-lists, audience.wire.Load()-bytes
	stale, final := audience.await(r.b.Context(), rolloutInstance(firstReplacement+changes-1).IP)
	prober.Wait()

	fmt.Printf("\n  %d changes in %.1f s; %.1f lists/s for each subscriber, %.0f MB/s, %.2f cores in the nodes\n",
		changes, took, float64(lists)/rolloutSubscribers/took, float64(bytes)/1e6/took, used/took)
	fmt.Printf("  %d of %d writes failed; %d subscribers dropped; %d pushes of unrelated services lost\n",
		r.failed.Load(), r.writes.Load(), audience.dropped.Load(), idle.lost+busy.lost)
	fmt.Printf("  final list: %d subscribers without it; the last had it %.2f s after the last change\n", stale, final.Sub(last).Seconds())
	fmt.Printf("  unrelated write: %s\n  unrelated push:  %s\n", compare(idle.writes, busy.writes), compare(idle.pushes, busy.pushes))
	r.b.ReportMetric(0, "ns/op")
	return int(r.failed.Load()+audience.dropped.Load()) + stale + idle.lost + busy.lost
}

// roll replaces one instance at even intervals, and returns when the last replacement began.
func (r *rollout) roll() (changes int, last time.Time) {
	for began := time.Now(); time.Since(began) < rolloutPhase; changes++ {
		time.Sleep(time.Until(began.Add(time.Duration(changes+1) * time.Second / rolloutRate)))
		last = time.Now()
		r.write(r.rolling, rolloutService, rolloutInstance(firstReplacement+changes))
	}
	return changes, last
}

// quietService has one instance, whose port counts the changes, and one subscriber on another node.
type quietService struct {
	name   string
	writer *simclient.Client
	port   atomic.Int64 // of the last change
	told   int          // the last port that the subscriber reported
	seen   chan time.Time
}

func (q *quietService) pushed(hosts []simclient.Instance) {
	if len(hosts) == 1 && hosts[0].Port == int(q.port.Load()) && hosts[0].Port != q.told {
		q.told = hosts[0].Port
		select {
		case q.seen <- time.Now():
		default: // the change before was given up
		}
	}
}

// latencies count from the start of a write.
type latencies struct {
	writes, pushes []time.Duration
	lost           int
}

// probe changes the quiet services for one phase.
func (r *rollout) probe() (all latencies) {
	var mu sync.Mutex
	var group sync.WaitGroup
	began := time.Now()
	for i, q := range r.quiet {
		group.Go(func() {
			for at := quietGap * time.Duration(i) / quietServices; max(at, time.Since(began)) < rolloutPhase; at += quietGap {
				time.Sleep(at - time.Since(began))
				write, push, lost := r.change(q)
				mu.Lock()
				all.writes, all.pushes = append(all.writes, write), append(all.pushes, push)
				if lost {
					all.lost++
				}
				mu.Unlock()
			}
		})
	}
	group.Wait()
	return all
}

// change writes and waits for the push. lost says that an acknowledged write was not pushed.
func (r *rollout) change(q *quietService) (write, push time.Duration, lost bool) {
	began := time.Now()
	ok := r.write(q.writer, q.name, simclient.Instance{IP: "127.2.0.1", Port: int(q.port.Add(1))})
	write = time.Since(began)
	ctx, cancel := context.WithTimeout(r.b.Context(), rolloutPhase)
	defer cancel()
	for {
		select {
		case at := <-q.seen:
			if at.After(began) {
				return write, at.Sub(began), false
			}
		case <-ctx.Done():
			return write, time.Since(began), ok
		}
	}
}

func compare(idle, busy []time.Duration) string {
	slices.Sort(idle)
	slices.Sort(busy)
	var parts []string
	for _, percent := range []int{50, 99} {
		a, b := idle[len(idle)*percent/100].Seconds()*1e3, busy[len(busy)*percent/100].Seconds()*1e3
		parts = append(parts, fmt.Sprintf("p%d %.1f ms idle, %.1f in the rollout (%.1f times)", percent, a, b, b/a))
	}
	return strings.Join(parts, "; ")
}
