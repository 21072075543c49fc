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
			if g.Busy() != c.busy || (g.Delay()-c.delay).Abs() > c.delay/100 {
				t.Errorf("%s: busy %v with a delay of %s", name, g.Busy(), g.Delay())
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
		if g.Busy() || g.Delay() != 0 {
			t.Errorf("busy %v with a delay of %s", g.Busy(), g.Delay())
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
