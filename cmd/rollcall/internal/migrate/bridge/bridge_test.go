package bridge

import (
	"context"
	"io"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// memory is a registry whose mirrors expire after ttl without a beat.
type memory struct {
	mu        sync.Mutex
	instances map[uint16]plan.Instance
	writes    int
	hang      time.Duration // of a read, which then fails
	latency   time.Duration // of a write
	refused   uint16        // writes of lower ports fail
}

const ttl = time.Minute

func newMemory(from, to uint16) *memory {
	m := &memory{instances: map[uint16]plan.Instance{}}
	for port := from; port < to; port++ {
		m.instances[port] = plan.Instance{InstanceKey: apiv1.InstanceKey{Port: port}, Healthy: true, Ephemeral: true}
	}
	return m
}

func (m *memory) with(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.instances, func(_ uint16, in plan.Instance) bool {
		return in.Source() != "" && time.Since(in.LastBeat) > ttl
	})
	f()
}

func (*memory) Traits() plan.Traits { return plan.Traits{} }

func (m *memory) Read(ctx context.Context, _ []string, _ ...string) (s plan.Snapshot, err error) {
	var hang time.Duration
	if m.with(func() { s.Instances, hang = slices.Collect(maps.Values(m.instances)), m.hang }); hang > 0 {
		clock.Sleep(ctx, hang)
		err = io.EOF
	}
	return s, err
}

func (m *memory) Apply(ctx context.Context, c plan.Change) (bool, error) {
	if !clock.Sleep(ctx, m.latency) || c.Port < m.refused {
		return false, io.EOF
	}
	m.with(func() {
		c.LastBeat = time.Now()
		if m.instances[c.Port] = c.Instance; c.Action == plan.Remove {
			delete(m.instances, c.Port)
		}
		m.writes++
	})
	return true, nil
}

func (m *memory) Beat(_ context.Context, mirror plan.Instance) error {
	m.with(func() {
		if in, found := m.instances[mirror.Port]; found {
			in.LastBeat = time.Now()
			m.instances[in.Port] = in
		}
	})
	return nil
}

// after advances the fake clock and checks the numbers of instances and of all writes so far.
func (m *memory) after(t *testing.T, d time.Duration, instances, writes int) {
	t.Helper()
	time.Sleep(d)
	synctest.Wait()
	var got [2]int
	if m.with(func() { got = [2]int{len(m.instances), m.writes} }); got != [2]int{instances, writes} {
		t.Errorf("instances and writes: %v, want [%d %d]", got, instances, writes)
	}
}

// run starts a bridge; stop returns its last report.
func run(t *testing.T, theirs, ours *memory, oneWay bool) (stop func() Report) {
	b := New(theirs, ours, Options{Interval: time.Second, OneWay: oneWay, Policy: plan.Policy{
		Source: "nacos", TTL: ttl, Linger: time.Second, Hold: 5 * ttl, Settle: ttl,
	}})
	ctx, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	var last Report
	done.Go(func() {
		if err := b.Run(ctx, func(r Report) error { last = r; return nil }); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(done.Wait)
	return func() Report { cancel(); done.Wait(); return last }
}

func TestBridge_RestartAndSecondBridgeWriteNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		theirs, ours := newMemory(0, 2), newMemory(2, 5)
		first := run(t, theirs, ours, false)
		ours.after(t, 2*ttl, 5, 2)
		first()
		ours.after(t, ttl/2, 5, 2)
		second, third := run(t, theirs, ours, false), run(t, theirs, ours, false)
		theirs.after(t, 2*ttl, 5, 3)
		second()
		third()
		ours.after(t, 2*ttl, 3, 2)
	})
}

func TestBridge_HangingSourceStopsNoBeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		theirs, ours := newMemory(0, 2), newMemory(2, 3)
		stop := run(t, theirs, ours, true)
		theirs.after(t, ttl, 2, 0)
		theirs.with(func() { theirs.hang = 2 * ttl })
		ours.after(t, 5*ttl, 3, 2)
		ours.after(t, 5*ttl, 1, 4)
		if r := stop(); r.Problems["read nacos"] == nil {
			t.Errorf("problems: %v", r.Problems)
		}
	})
}

func TestBridge_RefusedMirrorsStarveNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		theirs, ours := newMemory(0, 70), newMemory(0, 0)
		ours.latency, ours.refused = time.Second, 60 // more than fit into one round
		stop := run(t, theirs, ours, true)
		ours.after(t, 2*ttl, 10, 10)
		if r := stop(); len(r.Problems) != 1 {
			t.Errorf("problems: %v", r.Problems)
		}
	})
}

func TestBridge_ALongTTLStillSendsHeartbeats(t *testing.T) {
	d := newDirection(plan.Policy{Source: "nacos", TTL: time.Hour}, RollcallName, newMemory(0, 0))
	if d.plan(plan.Snapshot{}, plan.Snapshot{}); d.keeper.period >= 3*time.Minute {
		t.Errorf("a heartbeat every %s; Nacos 2 drops a client after 3m", d.keeper.period)
	}
}
