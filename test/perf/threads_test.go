package perf

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

const (
	fewThreads, manyThreads = 16, 200
	// threadsTarget is the share of the rate of as many connections that threads on one must reach.
	threadsTarget = 0.7
	// A turn ends after turnCalls registrations, or starts no more of them after turnTime.
	turnCalls, turnTime = 4000, 500 * time.Millisecond
	threadTurns         = 7
)

// BenchmarkThreads compares threads that share a connection with threads that have one each, on the leader
// and on a follower, with a fast and a slow disk. It fails if this build misses threadsTarget or a call
// fails; the figures of -previous are only shown. It needs strace.
func BenchmarkThreads(b *testing.B) {
	path := binary(b)
	for _, delay := range []time.Duration{0, 10 * time.Millisecond} {
		b.Run(delay.String(), func(b *testing.B) {
			start := func(path string) *clientFleet {
				return startOn(b, path, nodes.NewAt(b, nodes.NewSlowDisk(b, delay), path, 3))
			}
			fleets := []*clientFleet{start(path)}
			if *previous != "" {
				fleets = append(fleets, start(*previous))
			}
			fmt.Printf("\n%s added to each sync\n", delay)
			compareThreads(b, fleets, "leader", (*clientFleet).Leader)
			compareThreads(b, fleets, "follower", (*clientFleet).follower)
		})
	}
}

func (f *clientFleet) follower() *nodes.Node {
	return f.Nodes()[(slices.Index(f.Nodes(), f.Leader())+1)%len(f.Nodes())]
}

func compareThreads(b *testing.B, fleets []*clientFleet, role string, node func(*clientFleet) *nodes.Node) {
	rates := make([][3][]float64, len(fleets)) // with one connection, with many, and their ratio
	for turn := range threadTurns {
		for i, f := range fleets {
			var rate [3]float64
			for _, k := range []int{turn % 2, 1 - turn%2} {
				r := f.registerFrom(node(f), fewThreads, []int{1, fewThreads}[k])
				if rate[k] = r.rate; r.failed > 0 {
					b.Errorf("%d calls of %d threads failed", r.failed, fewThreads)
				}
			}
			rate[2] = rate[0] / rate[1]
			for k := range rate {
				rates[i][k] = append(rates[i][k], rate[k])
			}
		}
	}
	for i, f := range fleets {
		middle := func(k int) float64 { return slices.Sorted(slices.Values(rates[i][k]))[threadTurns/2] }
		name, many := []string{"this build, ", "previous, "}[i]+role, f.registerFrom(node(f), manyThreads, 1)
		figure(name, "%d threads: %.0f/s on one connection, %.0f/s on one each, ratio %.2f", fewThreads, middle(0), middle(1), middle(2))
		figure("", "%d threads: %d failed; %s", manyThreads, many.failed, spread(many.took))
		if i == 0 && (middle(2) < threadsTarget || many.failed > 0) {
			b.Errorf("%s: the ratio must be at least %.1f, and no call may fail", name, threadsTarget)
		}
	}
}

// threadsTurn is the outcome of one turn.
type threadsTurn struct {
	rate   float64
	took   []time.Duration
	failed int64
}

// registerFrom registers in one service after the other. It returns once the instances have left again.
func (f *clientFleet) registerFrom(n *nodes.Node, threads, connections int) threadsTurn {
	clients := make([]*simclient.Client, connections)
	for i := range clients {
		var err error
		if clients[i], err = simclient.Dial(f.b.Context(), simclient.Options{Addr: n.GRPC, Timeout: sdkTimeout}); err != nil {
			f.b.Fatal(err)
		}
		f.Within(patience, "the set-up of a connection", func() bool { return clients[i].HealthCheck(f.b.Context()) == nil })
	}
	var group sync.WaitGroup
	var next, failed atomic.Int64
	took, began := make([][]time.Duration, threads), time.Now()
	for k := range threads {
		group.Go(func() {
			for i := next.Add(1); i <= turnCalls && time.Since(began) < turnTime; i = next.Add(1) {
				sent, in := time.Now(), simclient.Instance{IP: loopback(int(i)), Port: firstPort}
				if clients[k%connections].Register(f.b.Context(), fmt.Sprint("threads-", i), in) != nil {
					failed.Add(1)
				}
				took[k] = append(took[k], time.Since(sent))
			}
		})
	}
	group.Wait()
	turn := threadsTurn{took: slices.Concat(took...), failed: failed.Load()}
	turn.rate = float64(len(turn.took)) / time.Since(began).Seconds()
	for _, c := range clients {
		c.Close()
	}
	f.Within(patience, "the end of all sessions", func() bool { return f.sum("rollcall_fsm_sessions") == 0 })
	return turn
}
