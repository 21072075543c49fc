package forward

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

var routine = Beat{Known: registry.LeaseRef{Number: 1, Grant: registry.Position{Index: 7}}, Deferrable: true}

// fixture is a running Collector and its leader, which counts what arrives.
type fixture struct {
	*Collector
	stop                  func()
	cut, stale            atomic.Bool
	batches, leases, keys atomic.Int64
}

func (*fixture) Leader() (string, uint64, bool) { return "leader", 1, false }

func (f *fixture) SendBeats(ctx context.Context, b liveness.BeatBatch) (liveness.BeatAnswer, error) {
	if f.cut.Load() || ctx.Err() != nil {
		<-ctx.Done()
		return liveness.BeatAnswer{}, ctx.Err()
	}
	f.batches.Add(1)
	f.leases.Add(int64(len(b.Leases)))
	f.keys.Add(int64(len(b.Keys)))
	verdict := []liveness.Verdict{liveness.BeatRenewed}
	if f.stale.Load() {
		verdict[0] = liveness.BeatStale
	}
	return liveness.BeatAnswer{Leases: slices.Repeat(verdict, len(b.Leases)), Keys: slices.Repeat(verdict, len(b.Keys))}, nil
}

// withCollector runs a test in virtual time.
func withCollector(t *testing.T, test func(*testing.T, *fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f, began, counter := &fixture{}, time.Now(), prometheus.NewCounter(prometheus.CounterOpts{})
		f.Collector = New(Options{
			Cluster: f, Applied: func() uint64 { return 7 }, Local: func() Judge { return nil },
			Notes: &checkpoint.Notes{}, Now: func() time.Duration { return time.Since(began) }, Logger: hclog.NewNullLogger(),
			Metrics: &Metrics{counter, counter, prometheus.NewHistogram(prometheus.HistogramOpts{}), counter},
		})
		ctx, cancel := context.WithCancel(t.Context())
		var group sync.WaitGroup
		group.Go(func() { f.Run(ctx) })
		f.stop = func() { cancel(); group.Wait() }
		defer f.stop()
		synctest.Wait()
		f.batches.Store(0)
		test(t, f)
	})
}

func (f *fixture) beat(t *testing.T, want liveness.Verdict) {
	t.Helper()
	if got, err := f.Submit(t.Context(), routine); got != want || err != nil {
		t.Fatalf("verdict %d, %v; want %d", got, err, want)
	}
}

func (f *fixture) wantAfter(t *testing.T, d time.Duration, leases, keys int64) {
	t.Helper()
	time.Sleep(d)
	synctest.Wait()
	if l, k := f.leases.Load(), f.keys.Load(); l != leases || k != keys {
		t.Fatalf("the leader got %d leases and %d keys, want %d and %d", l, k, leases, keys)
	}
}

func TestDeferred_BeatsShareOneBatch(t *testing.T) {
	withCollector(t, func(t *testing.T, f *fixture) {
		for range 100 {
			f.beat(t, liveness.BeatRenewed)
		}
		f.wantAfter(t, 0, 0, 0)
		f.wantAfter(t, Linger, 100, 0)
		if got := f.batches.Load(); got != 1 {
			t.Errorf("%d batches, want 1", got)
		}
	})
}

func TestDeferred_SilentLeaseWaitsForTheLeader(t *testing.T) {
	withCollector(t, func(t *testing.T, f *fixture) {
		f.opts.Notes.Set(1, []liveness.SilentLease{{LeaseRef: routine.Known, Age: 9000}}, 0)
		f.beat(t, liveness.BeatRenewed)
		f.wantAfter(t, 0, 1, 0)
	})
}

func TestDeferred_StaleLeaseGoesAgainByKeyAndThenWaits(t *testing.T) {
	withCollector(t, func(t *testing.T, f *fixture) {
		f.stale.Store(true)
		f.beat(t, liveness.BeatRenewed)
		f.wantAfter(t, 5*time.Second, 1, 1)
		f.beat(t, liveness.BeatStale)
	})
}

func TestDeferred_CutOffNodeRefusesAndKeepsWhatItAcknowledged(t *testing.T) {
	withCollector(t, func(t *testing.T, f *fixture) {
		f.cut.Store(true)
		f.beat(t, liveness.BeatRenewed)
		f.wantAfter(t, AcceptWithoutLeader+time.Millisecond, 0, 0)
		if _, err := f.Submit(t.Context(), routine); !errors.Is(err, registry.ErrNoLeader) {
			t.Errorf("got %v, want ErrNoLeader", err)
		}
		f.cut.Store(false)
		f.wantAfter(t, 2*SendTimeout, 1, 0)
	})
}

func TestDeferred_StopDeliversWhatWasAcknowledged(t *testing.T) {
	withCollector(t, func(t *testing.T, f *fixture) {
		f.beat(t, liveness.BeatRenewed)
		f.stop()
		f.wantAfter(t, 0, 1, 0)
	})
}

func TestTolerates(t *testing.T) {
	for timeouts, want := range map[registry.Timeouts]bool{
		{Interval: 5000, Beat: 15000, Delete: 30000}: true,
		{Interval: 5000, Beat: 12000, Delete: 19000}: true,
		{Interval: 5000, Beat: 11999, Delete: 30000}: false,
		{Interval: 5000, Beat: 15000, Delete: 21999}: false,
	} {
		if got := Tolerates(timeouts, timeouts.Interval); got != want {
			t.Errorf("%+v: %v, want %v", timeouts, got, want)
		}
	}
}
