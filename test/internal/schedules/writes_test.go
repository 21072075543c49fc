package schedules

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// refusals are the errors with which Propose promises that a command takes no effect.
var refusals = []error{registry.ErrNoLeader, registry.ErrTimeout, registry.ErrOverloaded, registry.ErrShuttingDown}

// write is the registration of an instance that no other write names, and its outcome.
type write struct {
	number       int
	node         string
	began, ended time.Time
	index        uint64
	err          error
}

func (w write) command() command.Register {
	return command.Register{
		Service: registry.NewServiceKey("public", "", fmt.Sprint("service-", w.number%32)),
		Spec: registry.Spec{
			Address: registry.Address{Cluster: "DEFAULT", IP: fmt.Sprintf("10.0.%d.%d", w.number/250, w.number%250), Port: 8080},
			Weight:  1, Enabled: true, Healthy: true,
		},
	}
}

// appliedAt is the index of the entry that last applied the write to a replica, 0 if none did.
func (w write) appliedAt(r *replica) uint64 {
	key, _ := command.KeyOf(w.command())
	if instance := r.Instance(key); instance != nil {
		return instance.Generation.Index
	}
	return 0
}

func (w write) refused() bool {
	return slices.ContainsFunc(refusals, func(refusal error) bool { return errors.Is(w.err, refusal) })
}

func (w write) String() string {
	outcome := fmt.Sprint("acknowledged at index ", w.index)
	if w.err != nil {
		outcome = w.err.Error()
	}
	return fmt.Sprintf("write %d through %s from %s to %s (%s)", w.number, w.node, w.began.Format(clockFormat), w.ended.Format(clockFormat), outcome)
}

// writers write through all nodes and record the outcomes.
type writers struct {
	cluster *cluster
	group   sync.WaitGroup
	last    atomic.Int64

	mu     sync.Mutex
	writes []write
	unseen []write // acknowledged by a node that had not applied them
}

// run writes through each node at random times until ctx ends. No write waits for an earlier one, and
// every fourth has a deadline short enough to pass while it is on its way.
func (ws *writers) run(ctx context.Context, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 1))
	for sleep(ctx, between(r, 0, 100*time.Millisecond)) {
		patience := time.Minute // the node's write timeout comes first
		if r.IntN(4) == 0 {
			patience = between(r, time.Millisecond, 10*ws.cluster.network.latency)
		}
		ws.begin(&ws.cluster.members[r.IntN(size)], patience)
	}
}

// burst begins two writes on each node.
func (ws *writers) burst() {
	for i := range 2 * size {
		ws.begin(&ws.cluster.members[i%size], time.Minute)
	}
}

// begin starts a write through a node, unless that is down.
func (ws *writers) begin(m *member, patience time.Duration) {
	p := m.running.Load()
	if p == nil {
		return
	}
	w := write{number: int(ws.last.Add(1)), node: p.ID(), began: time.Now()}
	ws.group.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		result, err := p.Propose(ctx, w.command())
		w.ended, w.index, w.err = time.Now(), result.Index, err
		seen := w.appliedAt(p.state) != 0
		ws.mu.Lock()
		defer ws.mu.Unlock()
		ws.writes = append(ws.writes, w)
		if err == nil && !seen {
			ws.unseen = append(ws.unseen, w)
		}
	})
}

// judge compares the outcomes with the replicas, which must have caught up, and counts them.
func (ws *writers) judge(t *testing.T, replicas []*replica) (counts tally) {
	wrong := map[string][]write{"were acknowledged by a node that had not applied them": ws.unseen}
	blame := func(w write, what string) { wrong[what] = append(wrong[what], w) }
	for _, w := range ws.writes {
		var indexes []uint64
		for _, r := range replicas {
			indexes = append(indexes, w.appliedAt(r))
		}
		lowest, highest := slices.Min(indexes), slices.Max(indexes)
		switch {
		case w.err == nil:
			counts[acknowledged]++
			if lowest == 0 {
				counts[lost]++
				blame(w, "were acknowledged and are lost")
			} else if highest != w.index {
				blame(w, "were applied at another index than the acknowledged one")
			}
		case w.refused():
			counts[refused]++
			if highest != 0 {
				blame(w, "were refused and took effect")
			}
		case !errors.Is(w.err, registry.ErrUncertain):
			blame(w, "failed with an error that no fault explains")
		case highest != 0:
			counts[unknownApplied]++
		default:
			counts[unknownAbsent]++
		}
		if lowest != highest {
			blame(w, "differ between the replicas")
		}
	}
	for what, writes := range wrong {
		if len(writes) > 0 {
			t.Errorf("%d writes %s, first %v", len(writes), what, writes[0])
		}
	}
	return counts
}
