package flood

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var (
	duration    = flag.Duration("for", 5*time.Minute, "how long the flood lasts")
	seed        = flag.Uint64("seed", 1, "decides the order of shapes, callers and nodes")
	only        = flag.String("shapes", "*", "names of shapes, separated by commas; * matches any text")
	connections = flag.Int("connections", 200, "how many connections flood at a time")
	pause       = flag.Duration("pause", 100*time.Millisecond, "how long a connection waits after each request")
	parent      = flag.String("cgroup", "", "the `directory` in which to make the nodes' cgroups; default: that of this process")
)

const (
	memoryLimit = 450 << 20
	// longestTurn bounds one use of a connection, and so how long it holds what it got.
	longestTurn = 10 * time.Second
	// aftermath is how long the neighbour goes on alone: an eviction comes later than its cause.
	aftermath = 5 * time.Second
)

var lastWords = regexp.MustCompile(`(?m)^(fatal error|panic).*`)

func BenchmarkRequests(b *testing.B) {
	chosen, err := choose(shapes(), *only)
	if err != nil {
		b.Fatal(err)
	}
	binary, err := nodes.Build(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	interrupted, stop := signal.NotifyContext(b.Context(), os.Interrupt) // the cgroups must be removed
	defer stop()
	site := newSite(b, *parent)
	fmt.Println(site)
	c := startCluster(b, site, binary)
	r := newReport()
	n := newNeighbour(interrupted, c, r)
	defer n.close()
	c.fill(n)
	n.settle()
	firstTerm := c.term()
	if firstTerm == 0 {
		b.Fatal("no node tells its term")
	}
	fmt.Printf("Flooding for %s from %d connections with %d shapes, seed %d.\n", *duration, *connections, len(chosen), *seed)

	watching, endWatch := context.WithCancel(interrupted)
	var watchers sync.WaitGroup
	watchers.Go(func() { n.run(watching) })
	watchers.Go(func() { defer endWatch(); watchMemory(watching, c, site, r) })
	flood(watching, c, chosen, r)
	if watching.Err() == nil {
		r.begin("")
		sleep(watching, aftermath)
	}
	endWatch()
	watchers.Wait()

	for i, node := range c.Nodes() {
		if !node.Running() {
			r.fail(node.ID+" died", fmt.Errorf("exit code %d, killed at the cgroup's limit: %t %s", node.Exit(time.Second), site.killed(i), lastWords.FindString(node.Log())))
		} else if peak := r.peak(i); site.exceeds(peak) {
			r.fail(node.ID+" exceeded its limit", fmt.Errorf("%d MiB resident", peak.resident>>20))
		}
	}
	if interrupted.Err() != nil {
		b.Error("interrupted")
	} else if c.allRun() {
		n.checkFill()
	}
	if !r.print(os.Stdout, chosen, c.callers) {
		b.Error("see the failures above")
	}
	fmt.Printf("Elections: %d.\n", max(c.term()-firstTerm, 0))
}

// flood has half of the connections draw from all shapes. The others send one shape to one node, in waves
// that go through all shapes, so that each also comes in its worst concentration.
func flood(ctx context.Context, c *cluster, shapes []shape, r *report) {
	ctx, cancel := context.WithTimeout(ctx, *duration)
	defer cancel()
	var mixed sync.WaitGroup
	defer mixed.Wait()
	for i := range *connections / 2 {
		mixed.Go(func() { send(ctx, c, rand.New(rand.NewPCG(*seed, uint64(i+1))), shapes, c.Nodes(), r) })
	}
	order := rand.New(rand.NewPCG(*seed, 0))
	length := min(max(*duration/time.Duration(len(shapes)), time.Second), longestTurn)
	for ctx.Err() == nil {
		for _, i := range order.Perm(len(shapes)) {
			if ctx.Err() != nil {
				return
			}
			r.begin(shapes[i].name)
			wave, end := context.WithTimeout(ctx, length)
			target := order.IntN(len(c.Nodes()))
			var senders sync.WaitGroup
			for range *connections - *connections/2 {
				random := rand.New(rand.NewPCG(order.Uint64(), 0))
				senders.Go(func() { send(wave, c, random, shapes[i:i+1], c.Nodes()[target:target+1], r) })
			}
			senders.Wait()
			end()
		}
	}
}

// send uses one connection after the other until ctx ends.
func send(ctx context.Context, c *cluster, random *rand.Rand, shapes []shape, targets []*nodes.Node, r *report) {
	for sleep(ctx, *pause) {
		s, who := shapes[random.IntN(len(shapes))], c.callers[random.IntN(len(c.callers))]
		turn, end := context.WithTimeout(ctx, longestTurn)
		r.count(s.name, who.name, s.send(turn, targets[random.IntN(len(targets))], who.token, random))
		end()
	}
}

// watchMemory samples the nodes until ctx ends or one of them has died.
func watchMemory(ctx context.Context, c *cluster, s *site, r *report) {
	for sleep(ctx, 100*time.Millisecond) && c.allRun() {
		for i := range c.Nodes() {
			r.sample(i, s.usage(i))
		}
	}
}

// sleep reports whether ctx is still live after d.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
