package perf

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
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
	var all []threadsCluster
	for _, delay := range []time.Duration{0, 10 * time.Millisecond} {
		all = append(all, threadsCluster{startSlow(b, path, delay), thisBuild})
		if *previous != "" {
			all = append(all, threadsCluster{startSlow(b, *previous, delay), "previous"})
		}
	}
	compareThreads(b, all, "leader", (*clientFleet).Leader)
	compareThreads(b, all, "follower", (*clientFleet).follower)
}

const thisBuild = "this build"

type threadsCluster struct {
	slowCluster
	build string
}

func (f *clientFleet) follower() *nodes.Node {
	return f.Nodes()[(slices.Index(f.Nodes(), f.Leader())+1)%len(f.Nodes())]
}

func compareThreads(b *testing.B, all []threadsCluster, role string, node func(*clientFleet) *nodes.Node) {
	type load struct {
		threadsCluster
		connections int
	}
	var loads []load
	for _, c := range all {
		loads = append(loads, load{c, 1}, load{c, fewThreads})
	}
	rates := map[load]turns.Series{}
	for _, l := range turns.Alternate(threadTurns, loads...) {
		r := l.registerFrom(node(l.clientFleet), fewThreads, l.connections)
		if rates[l] = append(rates[l], r.rate); r.failed > 0 {
			b.Errorf("%d calls of %d threads failed", r.failed, fewThreads)
		}
	}
	took, failed := map[threadsCluster][]time.Duration{}, map[threadsCluster]int64{}
	for _, c := range turns.Alternate(turns.Enough, all...) {
		r := c.registerFrom(node(c.clientFleet), manyThreads, 1)
		took[c], failed[c] = append(took[c], r.took...), failed[c]+r.failed
	}
	for _, c := range all {
		name, one, each := fmt.Sprintf("%s, %s added, %s", role, c.delay, c.build), rates[load{c, 1}], rates[load{c, fewThreads}]
		figure(name, "%d threads: %s/s on one connection, %s/s on one each, ratio %s", fewThreads, one.Text(0), each.Text(0), one.Over(each).Text(2))
		figure("", "%d threads, all turns: %d failed; %s", manyThreads, failed[c], spread(took[c]))
		if c.build == thisBuild && (one.Over(each).Median() < threadsTarget || failed[c] > 0) {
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
	f.awaitNoSessions()
	return turn
}
