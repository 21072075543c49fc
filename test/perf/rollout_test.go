package perf

import (
	"context"
	"flag"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	rolloutService     = "rolling"
	rolloutInstances   = 2_000
	rolloutSubscribers = 500
	rolloutRate        = 20 // changes a second
	// A turn times other services for idlePhase, and then during a rollout of rolloutPhase.
	idlePhase, rolloutPhase = time.Second, 10 * time.Second
	// firstReplacement numbers the instances that come, so that each is the last of the list. Their
	// numbers repeat after replacements, which is more than a turn makes.
	firstReplacement, replacements = 9 << 8, 256
	// quietServices each change once in quietGap, in turn.
	quietServices = 10
	quietGap      = 200 * time.Millisecond
	// sdkTimeout is how long the Java SDK waits for a response.
	sdkTimeout = 3 * time.Second
)

var pushBudget = flag.Int("push-budget", 0, "the nodes' --push-budget in BenchmarkRollout; 0 leaves the default")

// BenchmarkRollout replaces instances of a large service with many gRPC subscribers, and prints what
// that does to unrelated services. A cluster with gzip and one without take turns. This build fails for
// a failed write, a dropped subscriber, or one without the final list.
func BenchmarkRollout(b *testing.B) {
	path := binary(b)
	var flags []string
	if *pushBudget > 0 {
		flags = []string{"--push-budget", strconv.Itoa(*pushBudget)}
	}
	plain, gzip := startRollout(b, path, false, flags...), startRollout(b, path, true, flags...)
	all := []*rollout{plain, gzip}
	if *previous != "" {
		all = append(all, startRollout(b, *previous, false))
	}
	for _, r := range turns.Alternate(turns.Enough, all...) {
		r.measure()
	}
	if missed := plain.report("plain") + gzip.report("gzip"); missed > 0 {
		b.Errorf("%d writes, pushes or subscribers were lost", missed)
	}
	if *previous != "" {
		all[2].report("previous, plain")
	}
	b.ReportMetric(0, "ns/op")
}

type rollout struct {
	*nodes.Cluster
	b        *testing.B
	writes   atomic.Int64
	failed   atomic.Int64
	quiet    []*quietService
	rolling  *simclient.Client
	audience *audience

	changes, stale                       int
	idle, busy                           latencies
	rate, lists, megabytes, cores, final turns.Series
}

func startRollout(b *testing.B, path string, gzip bool, flags ...string) *rollout {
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
	r.audience = subscribeAll(b, r.Nodes(), rolloutService, rolloutSubscribers, gzip)
	for seen := int64(-1); seen != r.audience.lists.Load(); time.Sleep(time.Second) { // a push may follow each subscription
		seen = r.audience.lists.Load()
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

// measure takes one turn.
func (r *rollout) measure() {
	r.probe(&r.idle, idlePhase)
	used, lists, bytes, began := total(r.b, cpuTime, r.Nodes()...), r.audience.lists.Load(), r.audience.wire.Load(), time.Now()
	var prober sync.WaitGroup
	defer prober.Wait()
	prober.Go(func() { r.probe(&r.busy, rolloutPhase) })
	changes, ip, last := r.roll()
	took := time.Since(began).Seconds()
	r.rate.Add(float64(changes) / took)
	r.lists.Add(float64(r.audience.lists.Load()-lists) / rolloutSubscribers / took)
	r.megabytes.Add(float64(r.audience.wire.Load()-bytes) / 1e6 / took)
	r.cores.Add((total(r.b, cpuTime, r.Nodes()...) - used) / took)
	stale, final := r.audience.await(r.b.Context(), ip)
	r.stale += stale
	r.final.Add(final.Sub(last).Seconds())
}

// report prints the figures and returns the number of things that were lost.
func (r *rollout) report(name string) (missed int) {
	fmt.Printf("\n%s: %s changes/s; latencies and counts are of all turns\n", name, r.rate.Text(0))
	figure("lists/s for each subscriber", "%s", r.lists.Text(1))
	figure("pushed", "%s MB/s", r.megabytes.Text(0))
	figure("CPU of the nodes", "%s cores", r.cores.Text(2))
	figure("until all have the final list", "%s s", r.final.Text(2))
	figure("unrelated write, idle", "%s", spread(r.idle.writes))
	figure("unrelated write, in the rollout", "%s", spread(r.busy.writes))
	figure("unrelated push, idle", "%s", spread(r.idle.pushes))
	figure("unrelated push, in the rollout", "%s", spread(r.busy.pushes))
	figure("lost", "%d of %d writes, %d subscribers, %d final lists, %d unrelated pushes",
		r.failed.Load(), r.writes.Load(), r.audience.dropped.Load(), r.stale, r.idle.lost+r.busy.lost)
	return int(r.failed.Load()+r.audience.dropped.Load()) + r.stale + r.idle.lost + r.busy.lost
}

// roll replaces one instance at even intervals, and returns the last replacement and when it began.
func (r *rollout) roll() (changes int, ip string, last time.Time) {
	for began := time.Now(); time.Since(began) < rolloutPhase; changes++ {
		time.Sleep(time.Until(began.Add(time.Duration(changes+1) * time.Second / rolloutRate)))
		in := rolloutInstance(firstReplacement + r.changes%replacements)
		r.changes, ip, last = r.changes+1, in.IP, time.Now()
		r.write(r.rolling, rolloutService, in)
	}
	return changes, ip, last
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

// probe changes the quiet services for one phase, and adds what it sees to all.
func (r *rollout) probe(all *latencies, phase time.Duration) {
	var mu sync.Mutex
	var group sync.WaitGroup
	began := time.Now()
	for i, q := range r.quiet {
		group.Go(func() {
			for at := quietGap * time.Duration(i) / quietServices; max(at, time.Since(began)) < phase; at += quietGap {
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
