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
	cpu   time.Duration
	usage float64 // cores that work uses
}

func (s *scheduler) CPU() time.Duration { return s.cpu }

func (s *scheduler) Waits() (uint64, time.Duration) { return s.count, s.total }

// work lets some time pass under a load, and asks the gauge as a node would.
func work(g *Gauge, s *scheduler, lasts, delay time.Duration, callsPerSecond int) {
	const step = 100 * time.Millisecond
	for range lasts / step {
		s.count, s.total = s.count+10, s.total+10*delay
		s.cpu += time.Duration(s.usage * float64(step))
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
		usage float64
		busy  bool
	}{
		"idle":                                    {10 * time.Microsecond, 0, 0, false},
		"many calls on many cores":                {10 * time.Microsecond, 50_000, 4, false},
		"few calls on a crowded machine":          {10 * time.Millisecond, 20, 0.2, false},
		"many calls on a crowded machine":         {10 * time.Millisecond, 200, 0.2, true},
		"as many calls as the cores allow":        {time.Millisecond, 5_000, 2, true},
		"bursts on a node that is idle otherwise": {time.Millisecond, 1_000, 0.05, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &scheduler{usage: c.usage}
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
		s := &scheduler{usage: 1}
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

// Readings are 20 ms apart, so single ones see a full core or none.
func TestGauge_JudgesUnevenUsageByItsMean(t *testing.T) {
	for name, c := range map[string]struct {
		runs, every int // in readings
		busy        bool
	}{
		"a quota of a fifth of a core": {1, 5, true},
		"40 ms of work each second":    {2, 50, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := new(scheduler)
			g := New(s)
			for i := range 250 {
				if s.count, s.total = s.count+10, s.total+10*time.Millisecond; i%c.every < c.runs {
					s.cpu += period
				}
				for range 20 {
					g.Called()
				}
				time.Sleep(period)
				if busy := g.Busy(); busy != c.busy && i >= 50 {
					t.Fatalf("%s: busy %v at reading %d", name, busy, i)
				}
			}
		})
	}
}

func TestGauge_NoticesAFleetStartWithinAFifthOfASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(scheduler)
		g := New(s)
		work(g, s, time.Minute, 0, 0)
		s.usage = 0.5
		if work(g, s, 200*time.Millisecond, time.Millisecond, 5_000); !g.Busy() {
			t.Error("not busy")
		}
	})
}

func TestRuntime_CountsCPU(t *testing.T) {
	var r Runtime
	before, start := r.CPU(), time.Now()
	for r.CPU()-before < 20*time.Millisecond {
		if time.Since(start) > time.Minute {
			t.Fatalf("%s of CPU after a minute of work", r.CPU()-before)
		}
	}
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
