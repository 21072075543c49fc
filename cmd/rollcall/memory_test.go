package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"
)

func TestPercentFor(t *testing.T) {
	t.Parallel()
	const idle, light, heavy = 0, 4 << 20, 100 << 20
	for _, c := range []struct {
		live uint64
		rate allocationRate
		want int
	}{
		{0, idle, 100}, {16 << 20, idle, 100}, {16 << 20, light, 250}, {64 << 20, light, 100},
		{0, heavy, 1000}, {1 << 20, heavy, 1000}, {16 << 20, heavy, 800}, {64 << 20, heavy, 200}, {128 << 20, heavy, 100}, {1 << 50, heavy, 100},
	} {
		if got := percentFor(c.live, c.rate); got != c.want {
			t.Errorf("%d MiB live, %.0f bytes a second: %d %%, want %d", c.live>>20, c.rate, got, c.want)
		}
	}
}

func TestAllocationRate_ALastingLoadEarnsTheAllowanceAndABurstDoesNot(t *testing.T) {
	t.Parallel()
	var rate allocationRate
	for _, step := range []struct {
		what      string
		perSecond uint64
		lasts     time.Duration
		want      int
	}{
		{"a burst", 40 << 20, 2 * time.Second, 100},
		{"a lasting load", 20 << 20, time.Minute, 400},
		{"rest", 0, 90 * time.Second, 100},
	} {
		for range step.lasts / time.Second {
			rate = rate.after(step.perSecond, time.Second)
		}
		if got := percentFor(32<<20, rate); got != step.want {
			t.Errorf("after %s: %d %%, want %d", step.what, got, step.want)
		}
	}
}

// garbage keeps the compiler from leaving an allocation out.
var garbage []byte

// gcPercent is the percentage in force. It only reads it: who sets it to learn the old one
// undoes what paceCollector sets at that moment.
func gcPercent() int {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return int(s[0].Value.Uint64())
}

// It writes a setting of the whole process, so it runs alone.
func TestPaceCollector(t *testing.T) {
	before := gcPercent()
	defer debug.SetGCPercent(before)
	pace := func(until func() bool) bool {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		ended := make(chan struct{})
		go func() { defer close(ended); paceCollector(ctx) }()
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for !until() {
			select {
			case <-ended:
				return false
			case <-tick.C:
			}
		}
		cancel()
		<-ended
		return true
	}
	t.Run("small heap", func(t *testing.T) {
		t.Setenv("GOGC", "")
		debug.SetGCPercent(100)
		runtime.GC() // what lives now counts, not what a test before has held
		if !pace(func() bool { garbage = make([]byte, 8<<20); return gcPercent() > 100 }) {
			t.Error("a small heap under load keeps Go's own rule")
		}
		if p := gcPercent(); p != 100 {
			t.Errorf("%d %% after its end", p)
		}
	})
	t.Run("large heap", func(t *testing.T) {
		t.Setenv("GOGC", "")
		held := make([]byte, 2*maxAllowance)
		runtime.GC()
		debug.SetGCPercent(100)
		until := time.Now().Add(3 * paceEvery)
		pace(func() bool {
			garbage = make([]byte, 8<<20)
			if p := gcPercent(); p != 100 {
				t.Errorf("a large heap under load has %d %%, not Go's own rule", p)
			}
			return t.Failed() || time.Now().After(until)
		})
		runtime.KeepAlive(held)
	})
	t.Run("set by the operator", func(t *testing.T) {
		t.Setenv("GOGC", "70")
		debug.SetGCPercent(70)
		paceCollector(t.Context())
		if p := gcPercent(); p != 70 {
			t.Errorf("%d %% though GOGC is 70", p)
		}
	})
}
