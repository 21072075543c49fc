package perf

import (
	"flag"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var (
	instances = flag.Int("instances", 100_000, "size of the registry in the benchmarks Beside and Scale, at least 1000")
	members   = flag.Int("nodes", 3, "size of the cluster in BenchmarkScale, at least 3")
)

const (
	conns = 64
	// In each of scaleTurns, a cluster serves beats or lists for scaleTurn, or takes scaleBatch registrations.
	scaleTurns, scaleTurn, scaleBatch = 7, time.Second, 5000
	// beatRate is the beats per second during faults: a million leases every 300 s.
	beatRate = 3333
)

// manySnapshots also keeps a shorter log than by default, so that a wiped node gets a snapshot.
var manySnapshots = []string{"--snapshot-interval=3s", "--snapshot-entries=10000", "--trailing-logs=5000"}

// scenario is one run of BenchmarkScale.
type scenario struct {
	*nodes.Cluster
	b        *testing.B
	binary   string
	profiler map[*nodes.Node]string
	size     atomic.Int64 // instances registered so far
}

// BenchmarkScale prints the cost of requests in a large registry and a small one, then what each
// fault costs in the large one. It fails on a lost instance or a false expiry, never on a time.
func BenchmarkScale(b *testing.B) {
	if *instances < 1000 || *members < 3 {
		b.Fatalf("-instances %d, -nodes %d: must be at least 1000 and 3", *instances, *members)
	}
	path := binary(b)
	c := nodes.New(b, path, *members, manySnapshots...)
	s := &scenario{Cluster: c, b: b, binary: path, profiler: map[*nodes.Node]string{}}
	s.start(c.Nodes()...)
	s.measureThroughput()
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

// measureThroughput fills the registry, and loads it in turns with a second cluster of 1,000 instances.
func (s *scenario) measureThroughput() {
	large, began := &contender{b: s.b, nodes: s.Nodes()}, time.Now()
	s.size.Store(int64(large.grow(*instances)))
	fmt.Printf("filled at %.0f registrations/s, in one run\n", float64(large.size)/time.Since(began).Seconds())
	small := &contender{b: s.b, nodes: nodes.Start(s.b, s.binary, *members, manySnapshots...).Nodes()}
	small.grow(1000)
	measure := func(name string, work func(*contender) int, tidy func(*contender)) {
		ofLarge, ofSmall := inTurns(scaleTurns, large, small, work, tidy)
		const line = "%s/s, %s µs CPU each"
		figure(fmt.Sprint(name, " at ", small.size), line, ofSmall.rate.Text(0), ofSmall.micros.Text(0))
		figure(fmt.Sprint(name, " at ", large.size), line+", ratio of the rates %s", ofLarge.rate.Text(0), ofLarge.micros.Text(0), ofLarge.rate.Over(ofSmall.rate).Text(2))
	}
	measure("registrations", func(c *contender) int { return c.grow(scaleBatch) }, func(c *contender) {
		c.size -= scaleBatch
		load(s.b, c.nodes, conns, deregister, between(c.size, c.size+scaleBatch))
	})
	measure("heartbeats", func(c *contender) int { return c.send(beat, scaleTurn) }, nil)
	cacheLists(s.b, large.nodes, large.size)
	cacheLists(s.b, small.nodes, small.size)
	measure("lists", func(c *contender) int { return c.send(list, scaleTurn) }, nil)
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
