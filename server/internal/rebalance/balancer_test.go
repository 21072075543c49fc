package rebalance

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// world is a cluster whose clients move at once, to the node that next names.
type world struct {
	nodes []*Balancer
	next  func(from int) int

	mu     sync.Mutex
	opened [][]time.Time // by node, the oldest first
	moves  map[int64]int // by second
	down   map[int]bool
}

// node is one member of a world.
type node struct {
	*world
	at int
}

func (n node) ID() string { return strconv.Itoa(n.at) }

func (n node) Members() (members []report.Member) {
	for i := range n.nodes {
		members = append(members, report.Member{ID: strconv.Itoa(i)})
	}
	return members
}

func (n node) QueryPeers(ctx context.Context, _ string, payload []byte) map[string][]byte {
	all := map[string][]byte{}
	for i, b := range n.nodes {
		if i != n.at && !n.down[i] {
			all[strconv.Itoa(i)], _ = b.Answer(ctx, payload)
		}
	}
	return all
}

func (n node) Load() report.Load {
	n.mu.Lock()
	defer n.mu.Unlock()
	return report.Load{Connections: len(n.opened[n.at]), Accepting: true}
}

func (n node) ShedTo(order report.Shed) (moved int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	want := min(len(n.opened[n.at])-order.Keep, order.Limit)
	for ; moved < want && time.Since(n.opened[n.at][0]) >= order.MinAge; moved++ {
		to := n.next(n.at)
		n.opened[n.at] = n.opened[n.at][1:]
		n.opened[to] = append(n.opened[to], time.Now().Add(time.Millisecond))
		n.moves[time.Now().Unix()]++
	}
	return moved
}

func (node) Move(context.Context, string, report.Destination) bool { return false }

// inWorld runs f with nodes that hold so many connections. Node 0 carries runs out.
func inWorld(t *testing.T, counts []int, next func(from int) int, f func(*testing.T, *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{next: next, moves: map[int64]int{}, down: map[int]bool{}}
		for i, count := range counts {
			w.opened = append(w.opened, make([]time.Time, count))
			w.nodes = append(w.nodes, New(node{w, i}, node{w, i}, hclog.NewNullLogger()))
		}
		var group sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		defer group.Wait()
		defer cancel()
		group.Go(func() { _ = w.nodes[0].Run(ctx) })
		f(t, w)
	})
}

// finish starts a run and returns it as another node reports it an hour later.
func (w *world) finish(t *testing.T, plan apiv1.RebalancePlan) apiv1.Rebalance {
	t.Helper()
	run, err := w.nodes[0].Start(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Hour)
	return w.nodes[1].Status(t.Context(), run.ID)
}

func TestBalancer_ReachesEqualSharesAtItsRate(t *testing.T) {
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		counts, total := make([]int, 2+random.IntN(6)), 0
		for i := range counts {
			counts[i] = random.IntN(3) * random.IntN(1000)
			total += counts[i]
		}
		next := func(from int) int { return (from + 1) % len(counts) } // the next of the list
		if seed%2 == 0 {
			next = func(int) int { return random.IntN(len(counts)) } // a load balancer
		}
		inWorld(t, counts, next, func(t *testing.T, w *world) {
			run, share := w.finish(t, apiv1.RebalancePlan{Rate: 50, Tolerance: 0.05}), float64(total)/float64(len(counts))
			for _, n := range run.Nodes {
				if run.State != apiv1.RebalanceDone || math.Abs(float64(n.Connections)-share) > max(1, share*0.05) {
					t.Fatalf("seed %d: %+v", seed, run)
				}
			}
			for _, moves := range w.moves {
				if moves > 50 {
					t.Fatalf("seed %d: %d moves in a second", seed, moves)
				}
			}
		})
	}
}

func TestBalancer_GivesUpOnClientsThatComeBack(t *testing.T) {
	inWorld(t, []int{90, 0, 0}, func(from int) int { return from }, func(t *testing.T, w *world) {
		if run := w.finish(t, apiv1.RebalancePlan{Rate: 10}); run.State != apiv1.RebalanceStalled || run.Asked > 210 {
			t.Errorf("%+v", run)
		}
	})
}

func TestBalancer_DoesNotEmptyItselfIntoANodeThatIsLeftOut(t *testing.T) {
	inWorld(t, []int{100, 0, 0}, func(int) int { return 2 }, func(t *testing.T, w *world) {
		w.down[2] = true
		if run := w.finish(t, apiv1.RebalancePlan{Rate: 10}); run.Asked != 50 || !slices.Equal(run.LeftOut, []string{"2"}) {
			t.Errorf("%+v", run)
		}
	})
}

func TestBalancer_StopsThroughAnyNode(t *testing.T) {
	inWorld(t, []int{100, 0}, func(int) int { return 1 }, func(t *testing.T, w *world) {
		w.nodes[0].Reduce(0, report.Destination{})
		time.Sleep(roundPause / 2)
		w.nodes[1].Stop(t.Context())
		time.Sleep(time.Hour)
		if run := w.nodes[1].Status(t.Context(), ""); run.State != apiv1.RebalanceStopped || run.Asked != apiv1.DefaultRebalanceRate {
			t.Errorf("%+v", run)
		}
	})
}

func TestBalancer_ReduceAsksEachClientOnce(t *testing.T) {
	inWorld(t, []int{100, 0}, func(from int) int { return from }, func(t *testing.T, w *world) {
		w.nodes[0].Reduce(0, report.Destination{})
		time.Sleep(time.Hour)
		if run := w.nodes[1].Status(t.Context(), ""); run.Asked != 100 {
			t.Errorf("%+v", run)
		}
	})
}

func TestBalancer_RefusesBadPlans(t *testing.T) {
	inWorld(t, []int{1, 0}, nil, func(t *testing.T, w *world) {
		for _, plan := range []apiv1.RebalancePlan{{}, {Rate: 1, Tolerance: math.NaN()}, {Rate: 1, Nodes: []string{"0", "9"}}} {
			if _, err := w.nodes[0].Start(t.Context(), plan); !errors.Is(err, registry.ErrInvalid) {
				t.Errorf("%+v: %v", plan, err)
			}
		}
	})
}
