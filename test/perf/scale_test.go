package perf

import (
	"flag"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var (
	instances = flag.Int("instances", 100_000, "size of the registry in BenchmarkRestore and BenchmarkScale, there at least 1000")
	members   = flag.Int("nodes", 3, "size of the cluster in BenchmarkScale, at least 3")
)

const (
	conns = 64
	// sample is how long beats and lists are measured at each size.
	sample = 3 * time.Second
	// beatRate is the beats per second during faults: a million leases every 300 s.
	beatRate = 3333
)

// scenario is one run of BenchmarkScale.
type scenario struct {
	*nodes.Cluster
	b        *testing.B
	binary   string
	profiler map[*nodes.Node]string
	size     atomic.Int64 // instances registered so far
}

// BenchmarkScale prints the cost of requests as the registry grows tenfold, then what each
// fault costs at full size. It fails on a lost instance or a false expiry, never on a time.
func BenchmarkScale(b *testing.B) {
	if *instances < 1000 || *members < 3 {
		b.Fatalf("-instances %d, -nodes %d: must be at least 1000 and 3", *instances, *members)
	}
	path := binary(b)
	// More snapshots and a shorter log than by default, so that a wiped node gets a snapshot.
	c := nodes.New(b, path, *members, "--snapshot-interval=3s", "--snapshot-entries=10000", "--trailing-logs=5000")
	s := &scenario{Cluster: c, b: b, binary: path, profiler: map[*nodes.Node]string{}}
	s.start(c.Nodes()...)
	for size := 1000; int(s.size.Load()) < *instances; size *= 10 {
		s.grow(min(size, *instances))
	}
	s.compareWithSmall()
	s.printMemory()
	canaries := s.canaries()
	s.fault("snapshot on the leader", 0, s.awaitSnapshot)
	const pause = 5 * time.Millisecond
	s.fault("follower killed", pause, func() { s.restart(c.Followers()[0]) })
	s.fault("leader killed", pause, func() { s.restart(c.Leader()) })
	s.fault("follower wiped", pause, func() { n := c.Followers()[0]; n.Kill(); n.Wipe(); s.start(n) })
	s.fault("all nodes killed", pause, func() { s.restart(c.Nodes()...) })
	c.Until("a lease for every acknowledged instance", func() bool {
		return int64(total(b, "rollcall_health_leases", c.Leader())) == s.size.Load()+canaryCount
	})
	if sights, _ := canaries.Stop(); len(sights) > 0 {
		b.Fatalf("%d false expiries, the first: %s", len(sights), sights[0])
	}
	fmt.Println("no instance lost, no false expiry")
}

func (s *scenario) start(all ...*nodes.Node) {
	for _, n := range all {
		s.profiler[n] = s.FreeAddress()
		n.Command = []string{s.binary, "--grpc-addr=off", "--debug-addr", s.profiler[n]}
		n.Start()
	}
	for _, n := range all {
		s.Within(patience, n.ID+" ready", n.Ready)
	}
}

func (s *scenario) restart(all ...*nodes.Node) {
	for _, n := range all {
		n.Kill()
	}
	s.start(all...)
}

// grow registers instances up to size and measures each kind of request.
func (s *scenario) grow(size int) {
	measure := func(name string, r request, next func(int) (int, bool)) {
		const cpu = "process_cpu_seconds_total"
		before, began := total(s.b, cpu, s.Nodes()...), time.Now()
		var calls atomic.Int64
		load(s.b, s.Nodes(), conns, r, func(n int) (int, bool) { calls.Add(1); return next(n) })
		count := calls.Load() - conns // each connection ends with one call that sends nothing
		rate := float64(count) / time.Since(began).Seconds()
		micros := (total(s.b, cpu, s.Nodes()...) - before) * 1e6 / float64(count)
		fmt.Printf("%9d instances  %-8s %7.0f/s  %5.0f µs CPU each\n", size, name, rate, micros)
	}
	have := int(s.size.Swap(int64(size)))
	measure("register", register, between(have, size))
	measure("beat", beat, during(sample, size))
	cacheLists(s.b, s.Nodes(), size)
	measure("list", list, during(sample, size))
}

// compareWithSmall prints the rates of beats and lists relative to a second cluster of 1,000
// instances. The two take short turns, because a machine's speed drifts over the minutes of growth.
func (s *scenario) compareWithSmall() {
	large := &contender{b: s.b, nodes: s.Nodes(), size: *instances}
	small := &contender{b: s.b, nodes: nodes.Start(s.b, s.binary, *members).Nodes()}
	small.grow(1000)
	for _, r := range []request{beat, list} {
		ratios := inTurns(21, large, small, func(c *contender) float64 { return c.rate(r) })
		fmt.Printf("%s: %s of the rate at %d instances\n", r.route, ratios, small.size)
	}
	for _, n := range small.nodes {
		n.Kill()
	}
}

func (s *scenario) printMemory() {
	const scan = "rollcall_health_scan_seconds"
	leader := s.Leader()
	sum, count := total(s.b, scan+"_sum", leader), total(s.b, scan+"_count", leader)
	time.Sleep(10 * time.Second)
	sum, count = total(s.b, scan+"_sum", leader)-sum, total(s.b, scan+"_count", leader)-count
	fmt.Printf("lease scan %.2f ms\n", 1000*sum/count)
	for _, n := range s.Nodes() {
		collect(s.b, s.profiler[n])
		fmt.Printf("%s: %.0f B of live heap per instance with cached lists, %.0f MiB resident\n", n.ID,
			total(s.b, "go_memstats_heap_alloc_bytes", n)/float64(s.size.Load()),
			total(s.b, "process_resident_memory_bytes", n)/(1<<20))
	}
}

const canaryCount = 50

// canaries starts instances with the default timeouts. Those of the others outlast the run.
func (s *scenario) canaries() *nodes.Lives {
	all := make([]nodes.Instance, canaryCount)
	for i := range all {
		all[i] = nodes.Instance{
			Service: "canary", IP: "192.0.2.1", Port: 1 + i,
			Interval: 5 * time.Second, Timeout: 15 * time.Second, Delete: 30 * time.Second,
		}
	}
	s.Leader().MustRegister(all...)
	return s.KeepAlive(func(int) []*nodes.Node { return s.Nodes() }, all...)
}

func (s *scenario) awaitSnapshot() {
	leader := s.Leader()
	applied := total(s.b, "rollcall_raft_applied_index", leader)
	s.Within(patience, "a snapshot", func() bool {
		time.Sleep(200 * time.Millisecond) // scrapes must not become the load
		return total(s.b, "rollcall_raft_snapshot_index", leader) > applied
	})
}

// fault runs f beside beats and one client that registers with a pause between requests.
func (s *scenario) fault(name string, pause time.Duration, f func()) {
	var over atomic.Bool
	var group sync.WaitGroup
	var slowest time.Duration
	began := time.Now()
	group.Go(func() {
		load(s.b, s.Nodes(), 6, beat, func(n int) (int, bool) {
			time.Sleep(time.Until(began.Add(time.Duration(n) * time.Second / beatRate)))
			return n % *instances, !over.Load()
		})
	})
	group.Go(func() {
		slowest = load(s.b, s.Nodes(), 1, register, func(int) (int, bool) {
			if time.Sleep(pause); over.Load() {
				return 0, false
			}
			return int(s.size.Add(1)) - 1, true
		})
	})
	defer func() {
		took := time.Since(began)
		over.Store(true)
		group.Wait()
		fmt.Printf("%-24s done after %5.1f s, slowest write %5d ms\n", name, took.Seconds(), slowest.Milliseconds())
	}()
	f()
}
