package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"testing/synctest"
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
		if got := percentFor(heapUsage{live: c.live}, c.rate); got != c.want {
			t.Errorf("%d MiB live, %.0f bytes a second: %d %%, want %d", c.live>>20, c.rate, got, c.want)
		}
	}
}

func TestPercentFor_StacksEarnNoGarbage(t *testing.T) {
	t.Parallel()
	heap := heapUsage{live: 96 << 20, stacks: 32 << 20}
	if got := percentFor(heap, 0); got != 75 {
		t.Errorf("at rest: %d %%, want 75, which is the live heap", got)
	}
	if got := percentFor(heap, 100<<20); got != 100 {
		t.Errorf("under load: %d %%, want 100, which is the allowance", got)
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
		if got := percentFor(heapUsage{live: 32 << 20}, rate); got != step.want {
			t.Errorf("after %s: %d %%, want %d", step.what, got, step.want)
		}
	}
}

func TestReadHeap_CountsWhatIsHeld(t *testing.T) {
	const size = 64 << 20
	before := readHeap()
	held := make([]byte, size)
	runtime.GC()
	after := readHeap()
	runtime.KeepAlive(held)
	if allocated := after.allocated - before.allocated; after.live < size || allocated < size {
		t.Errorf("%d bytes live and %d allocated, want at least %d", after.live, allocated, size)
	}
	if after.stacks == 0 {
		t.Error("no stack was scanned")
	}
}

// gcPercent is the percentage in force. It only reads it: who sets it to learn the old one
// undoes what paceCollector sets at that moment.
func gcPercent() int {
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return int(s[0].Value.Uint64())
}

// It writes a setting of the whole process, so it runs alone. The heap is given, since the real one depends on
// the tests before, and its growth on the machine's load.
func TestPaceCollector(t *testing.T) {
	defer debug.SetGCPercent(gcPercent())
	for name, c := range map[string]struct {
		gogc        string
		heap        heapUsage
		given, want int
	}{
		"small heap":          {"", heapUsage{live: 32 << 20}, 100, 400},
		"large heap":          {"", heapUsage{live: 2 * maxAllowance}, 100, 100},
		"many connections":    {"", heapUsage{live: 4 * maxAllowance, stacks: maxAllowance}, 100, 80},
		"set by the operator": {"70", heapUsage{live: 32 << 20}, 70, 70},
	} {
		t.Setenv("GOGC", c.gogc)
		debug.SetGCPercent(c.given)
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			heap := c.heap
			go paceCollector(ctx, func() heapUsage {
				heap.allocated += 1 << 30
				return heap
			})
			time.Sleep(3 * paceEvery)
			if p := gcPercent(); p != c.want {
				t.Errorf("%s: %d %% under load, want %d", name, p, c.want)
			}
		})
		if p := gcPercent(); p != c.given {
			t.Errorf("%s: %d %% after its end, want %d", name, p, c.given)
		}
	}
}
