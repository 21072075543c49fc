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

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var (
	syncDelays  = flag.String("sync-delays", "0ms,2ms,10ms", "what BenchmarkSlowDisk adds to each sync, comma separated")
	writeFor    = flag.Duration("write-for", 5*time.Second, "length of each kind of write in BenchmarkSlowDisk")
	writerCount = flag.Int("writers", 64, "concurrent callers in BenchmarkSlowDisk")
	smallFleet  = flag.Int("small-fleet", 1000, "applications that start in BenchmarkSlowDisk")
)

// writer opens a connection to a node. Its write makes the i-th change of a run.
type writer func(b *testing.B, to *nodes.Node) (write func(i int) error, closeIt func())

// BenchmarkSlowDisk measures writes while every disk sync of all three nodes takes longer. It fails on an
// election, on a failed call, and if the delay does not take effect. It needs strace.
func BenchmarkSlowDisk(b *testing.B) {
	if *writerCount < 1 || *writeFor <= 0 {
		b.Fatal("-writers and -write-for must be positive")
	}
	path := binary(b)
	for text := range strings.SplitSeq(*syncDelays, ",") {
		delay, err := time.ParseDuration(text)
		if err != nil || delay < 0 {
			b.Fatalf("-sync-delays: %q must be a duration of at least 0", text)
		}
		b.Run(text, func(b *testing.B) { measureSlowDisk(b, path, delay) })
	}
}

func measureSlowDisk(b *testing.B, path string, delay time.Duration) {
	disk := nodes.NewSlowDisk(b, delay)
	f := startOn(b, path, nodes.NewAt(b, disk, path, 3))
	term := f.term(f.Nodes())
	fmt.Printf("\n%s added to each sync; %d callers\n", delay, *writerCount)

	var next atomic.Int64
	lone := f.measureWrites("HTTP registrations, one caller", 1, &next, registerOverHTTP)
	f.measureFleetStart()
	f.measureWrites("HTTP registrations", *writerCount, &next, registerOverHTTP)
	f.measureWrites("configuration publishes", *writerCount, &next, publishOverGRPC)
	// This comes last, because closing its connections removes all their instances.
	f.measureWrites("gRPC registrations", *writerCount, &next, registerOverGRPC)
	mustBeZero(b, "elections", f.term(f.Nodes())-term)

	for i, n := range f.Nodes() {
		all, delayed := disk.Syncs(i)
		if figure("syncs of "+n.ID, "%d, of which %d were delayed", all, delayed); all == 0 || delay > 0 && delayed != all {
			b.Errorf("strace does not delay the syncs of %s", n.ID)
		}
	}
	if len(lone) > 0 && slices.Min(lone) < delay {
		b.Errorf("a write took %s, which is less than the delay", slices.Min(lone))
	}
}

// measureWrites has callers on all nodes write as fast as they can. A caller ends with its first failure.
func (f *clientFleet) measureWrites(name string, callers int, next *atomic.Int64, open writer) []time.Duration {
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
					f.b.Errorf("%s: %v", name, err)
					return
				}
				took[k] = append(took[k], time.Since(sent))
			}
		})
	}
	group.Wait()
	all := slices.Concat(took...)
	figure(name, "%6.0f/s  %s", float64(len(all))/time.Since(began).Seconds(), spread(all))
	return all
}

// measureFleetStart returns once the fleet has left the registry again.
func (f *clientFleet) measureFleetStart() {
	apps := newApplications(f.b, *smallFleet, grpcAddrs(f.Nodes()))
	stop := sync.OnceFunc(apps.stop)
	defer stop()
	began := time.Now()
	took := apps.start()
	figure("starts of applications", "%6.0f/s  %s", float64(len(took))/time.Since(began).Seconds(), spread(took))
	complete := holdsWithin(patience, func() bool { return apps.complete(away) })
	failed := apps.calls.total()
	mustBeZero(f.b, "calls of applications that failed", failed)
	if !complete || failed > 0 || apps.shrunk.Load() > 0 || apps.lastError.Load() != nil {
		apps.report()
	}
	stop()
	if !holdsWithin(patience, func() bool { return f.sum("rollcall_fsm_sessions") == 0 }) {
		f.b.Fatal("the fleet's sessions stay after their connections have closed")
	}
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
