package perf

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var (
	syncDelays  = flag.String("sync-delays", "0ms,2ms,10ms", "what BenchmarkSlowDisk adds to each sync, comma separated")
	writeFor    = flag.Duration("write-for", time.Second, "length of a turn of writes in BenchmarkSlowDisk")
	writerCount = flag.Int("writers", 64, "concurrent callers in BenchmarkSlowDisk")
	smallFleet  = flag.Int("small-fleet", 1000, "applications that start in BenchmarkSlowDisk")
)

// writer opens a connection to a node. Its write makes the i-th change of a run.
type writer func(b *testing.B, to *nodes.Node) (write func(i int) error, closeIt func())

// slowCluster is three nodes with a delay added to each disk sync.
type slowCluster struct {
	*clientFleet
	disk  *nodes.SlowDisk
	delay time.Duration
}

func startSlow(b *testing.B, path string, delay time.Duration) slowCluster {
	disk := nodes.NewSlowDisk(b, delay)
	return slowCluster{startOn(b, path, nodes.NewAt(b, disk, path, 3)), disk, delay}
}

// BenchmarkSlowDisk measures writes on one cluster for each delay, in turns. It fails on an
// election, on a failed call, and if the delay does not take effect. It needs strace.
func BenchmarkSlowDisk(b *testing.B) {
	if *writerCount < 1 || *writeFor <= 0 {
		b.Fatal("-writers and -write-for must be positive")
	}
	path := binary(b)
	var all []slowCluster
	var terms []int
	for text := range strings.SplitSeq(*syncDelays, ",") {
		delay, err := time.ParseDuration(text)
		if err != nil || delay < 0 {
			b.Fatalf("-sync-delays: %q must be a duration of at least 0", text)
		}
		c := startSlow(b, path, delay)
		all, terms = append(all, c), append(terms, c.term(c.Nodes()))
	}
	var next atomic.Int64
	writes := func(callers int, open writer) func(slowCluster) (float64, []time.Duration) {
		return func(c slowCluster) (float64, []time.Duration) { return c.measureWrites(callers, &next, open) }
	}
	fmt.Printf("\n%d callers; ratios are to the first delay, and latencies are of all turns\n", *writerCount)
	compareDisks(b, all, "HTTP registrations, one caller", writes(1, registerOverHTTP))
	compareDisks(b, all, "starts of applications", slowCluster.measureFleetStart)
	compareDisks(b, all, "HTTP registrations", writes(*writerCount, registerOverHTTP))
	compareDisks(b, all, "configuration publishes", writes(*writerCount, publishOverGRPC))
	compareDisks(b, all, "gRPC registrations", writes(*writerCount, registerOverGRPC))

	for k, c := range all {
		mustBeZero(b, fmt.Sprint("elections with ", c.delay), c.term(c.Nodes())-terms[k])
		for i, n := range c.Nodes() {
			syncs, delayed := c.disk.Syncs(i)
			if figure("  syncs of "+n.ID, "%d, of which %d were delayed", syncs, delayed); syncs == 0 || c.delay > 0 && delayed != syncs {
				b.Errorf("strace does not delay the syncs of %s", n.ID)
			}
		}
	}
}

func compareDisks(b *testing.B, all []slowCluster, name string, turn func(slowCluster) (rate float64, took []time.Duration)) {
	rates, took := map[slowCluster]turns.Series{}, map[slowCluster][]time.Duration{}
	for _, c := range turns.Alternate(turns.Enough, all...) {
		rate, times := turn(c)
		rates[c], took[c] = append(rates[c], rate), append(took[c], times...)
		c.awaitNoSessions()
	}
	for _, c := range all {
		figure(fmt.Sprint(name, ", ", c.delay), "%s/s  ratio %s  %s", rates[c].Text(0), rates[c].Over(rates[all[0]]).Text(2), spread(took[c]))
		if len(took[c]) > 0 && slices.Min(took[c]) < c.delay {
			b.Errorf("a write took %s, which is less than the delay", slices.Min(took[c]))
		}
	}
}

// awaitNoSessions keeps the removals after one turn out of the next.
func (f *clientFleet) awaitNoSessions() {
	f.Within(patience, "the end of all sessions", func() bool { return f.sum("rollcall_fsm_sessions") == 0 })
}

// measureWrites has callers on all nodes write as fast as they can. A caller ends with its first failure.
func (f *clientFleet) measureWrites(callers int, next *atomic.Int64, open writer) (rate float64, all []time.Duration) {
	writes := make([]func(int) error, callers)
	for k := range writes {
		var closeIt func()
		writes[k], closeIt = open(f.b, f.Nodes()[k%len(f.Nodes())])
		defer closeIt()
	}
	var group sync.WaitGroup
	took, began := make([][]time.Duration, callers), time.Now()
	for k, write := range writes {
		group.Go(func() {
			for sent := time.Now(); sent.Sub(began) < *writeFor; sent = time.Now() {
				if err := write(int(next.Add(1))); err != nil {
					f.b.Error(err)
					return
				}
				took[k] = append(took[k], time.Since(sent))
			}
		})
	}
	group.Wait()
	all = slices.Concat(took...)
	return float64(len(all)) / time.Since(began).Seconds(), all
}

func (f *clientFleet) measureFleetStart() (rate float64, took []time.Duration) {
	apps := newApplications(f.b, *smallFleet, grpcAddrs(f.Nodes()))
	defer apps.stop()
	began := time.Now()
	took = apps.start()
	rate = float64(len(took)) / time.Since(began).Seconds()
	complete := holdsWithin(patience, func() bool { return apps.complete(away) })
	failed := apps.calls.total()
	if failed > 0 {
		f.b.Errorf("%d calls of applications failed", failed)
	}
	if !complete || failed > 0 || apps.shrunk.Load() > 0 || apps.lastError.Load() != nil {
		apps.report()
	}
	return rate, took
}

func registerOverHTTP(_ *testing.B, to *nodes.Node) (func(int) error, func()) {
	c := &client{targets: []*nodes.Node{to}}
	return func(i int) error { return c.send(register, i) }, c.close
}

// registerOverGRPC changes the address of a connection's instance in one of a hundred services.
func registerOverGRPC(b *testing.B, to *nodes.Node) (func(int) error, func()) {
	c, err := dialNaming(to.GRPC, patience, nil)
	if err != nil {
		b.Fatal(err)
	}
	return func(i int) error {
		return publicService(fmt.Sprint("grpc-", i%100)).register(c, loopback(i), firstPort)
	}, c.Close
}

func publishOverGRPC(b *testing.B, to *nodes.Node) (func(int) error, func()) {
	c, err := dialConfig(to.GRPC, patience)
	if err != nil {
		b.Fatal(err)
	}
	return func(i int) error { return configRef{"DEFAULT_GROUP", fmt.Sprint("config-", i%1000)}.publish(c, i) }, c.Close
}
