package busy

import (
	"os"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

type scheduler struct {
	count              uint64
	total, cpu, queued time.Duration
	gets, misses       float64 // cores, during work
	hidesQueue         bool
}

func (s *scheduler) Waits() (uint64, time.Duration) { return s.count, s.total }
func (s *scheduler) CPU() time.Duration             { return s.cpu }
func (s *scheduler) Queued() (time.Duration, bool)  { return s.queued, !s.hidesQueue }

// work lets some time pass under a load, and asks the gauge as a node would.
func work(g *Gauge, s *scheduler, lasts, delay time.Duration, callsPerSecond int) {
	const step = 100 * time.Millisecond
	for range lasts / step {
		s.count, s.total = s.count+10, s.total+10*delay
		s.cpu, s.queued = s.cpu+time.Duration(s.gets*float64(step)), s.queued+time.Duration(s.misses*float64(step))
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
		cores scheduler
		busy  bool
	}{
		"idle":                             {10 * time.Microsecond, 0, scheduler{}, false},
		"many calls on many cores":         {10 * time.Microsecond, 50_000, scheduler{gets: 4}, false},
		"few calls on a crowded machine":   {10 * time.Millisecond, 20, scheduler{gets: 0.2, misses: 1}, false},
		"many calls on a crowded machine":  {10 * time.Millisecond, 200, scheduler{gets: 0.2, misses: 1}, true},
		"as many calls as the cores allow": {time.Millisecond, 5_000, scheduler{gets: 2}, true},
		"bursts on an idle node":           {time.Millisecond, 1_000, scheduler{gets: 0.05}, false},
		"bursts on a slow machine":         {time.Millisecond, 1_000, scheduler{gets: 0.25, misses: 0.1}, false},
		"bursts on a crowded machine":      {time.Millisecond, 1_000, scheduler{gets: 0.05, misses: 1}, false},
		"bursts, the queue unknown":        {time.Millisecond, 1_000, scheduler{gets: 0.05, hidesQueue: true}, false},
		"a small share, the queue unknown": {time.Millisecond, 1_000, scheduler{gets: 0.2, hidesQueue: true}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &c.cores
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
		s := &scheduler{gets: 1}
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
		runs, every     int // in readings
		throttled, busy bool
	}{
		"a quota of a fifth of a core": {1, 5, true, true},
		"40 ms of work each second":    {2, 50, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := new(scheduler)
			g := New(s)
			for i := range 250 {
				if s.count, s.total = s.count+10, s.total+10*time.Millisecond; i%c.every < c.runs {
					s.cpu += period
				} else if c.throttled {
					s.queued += period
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

func TestGauge_NoticesAFleetStartWithinHalfASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := new(scheduler)
		g := New(s)
		work(g, s, time.Minute, 0, 0)
		s.gets, s.misses = 0.5, 1
		if work(g, s, 500*time.Millisecond, time.Millisecond, 5_000); !g.Busy() {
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

func TestRuntime_CountsTheTimeOfThreadsWithoutACore(t *testing.T) {
	text, _ := os.ReadFile("/proc/self/schedstat")
	tells := len(text) > 0 && text[0] != '0'
	if queued, known := new(Runtime).Queued(); known != tells || queued > 0 != tells { // each thread waited for its first turn
		t.Errorf("queued for %s, known: %v; the system has %q", queued, known, text)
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
