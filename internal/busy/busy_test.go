package busy

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

type scheduler struct {
	count uint64
	total time.Duration
}

func (s *scheduler) Waits() (uint64, time.Duration) { return s.count, s.total }

// work lets some time pass under a load, and asks the gauge as a node would.
func work(g *Gauge, s *scheduler, lasts, delay time.Duration, callsPerSecond int) {
	const step = 100 * time.Millisecond
	for range lasts / step {
		s.count, s.total = s.count+10, s.total+10*delay
		for range callsPerSecond / int(time.Second/step) {
			g.Called()
		}
		time.Sleep(step)
		g.Busy()
	}
}

func TestGauge_BusyNeedsBothCallsAndAShortageOfCPU(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration
		calls int
		busy  bool
	}{
		"idle":                             {10 * time.Microsecond, 0, false},
		"many calls on many cores":         {10 * time.Microsecond, 50_000, false},
		"few calls on a crowded machine":   {10 * time.Millisecond, 20, false},
		"many calls on a crowded machine":  {10 * time.Millisecond, 200, true},
		"as many calls as the cores allow": {time.Millisecond, 5_000, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := new(scheduler)
			g := New(s)
			work(g, s, 2*time.Second, c.delay, c.calls)
			if g.Busy() != c.busy {
				t.Errorf("%s: busy %v", name, !c.busy)
			}
			if work(g, s, 100*time.Millisecond, c.delay, 0); g.Busy() {
				t.Errorf("%s: busy although the calls have ended", name)
			}
		})
	}
}

func TestGauge_ForgetsALoadThatNobodyAskedAbout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(scheduler)
		g := New(s)
		work(g, s, time.Second, time.Second, 1000)
		s.count, s.total = s.count+10, s.total+time.Minute
		for range 10_000 {
			g.Called()
		}
		time.Sleep(time.Second)
		if g.Busy() {
			t.Error("still busy")
		}
	})
}

func TestRuntime_CountsWaits(t *testing.T) {
	var r Runtime
	count, total := r.Waits()
	for range 10_000 {
		runtime.Gosched()
	}
	if laterCount, laterTotal := r.Waits(); laterCount <= count || laterTotal < total {
		t.Errorf("%d waits of %s, then %d of %s", count, total, laterCount, laterTotal)
	}
}

func TestSocketDelay_GoesThroughThePoller(t *testing.T) {
	if d := SocketDelay(); d <= 0 && runtime.GOOS == "linux" {
		t.Errorf("no delay was measured: %s", d)
	}
}
