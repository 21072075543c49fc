package main

import (
	"context"
	"math"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// By Go's own rule as much garbage may pile up as is live, so a small node under load would collect many
// times a second. It gets an allowance instead, which it earns by allocating: what it allocates in
// collectEvery, averaged over rateWindow. A burst such as the start of a fleet earns little.
const (
	collectEvery, rateWindow = 10 * time.Second, 30 * time.Second
	// maxAllowance is enough to keep collection at about 1% of the CPU.
	maxAllowance = 128 << 20
	// plainPercent is Go's own rule; topPercent bounds how far a tiny heap strays from it.
	plainPercent, topPercent = 100, 1000
	// paceEvery is how soon a heap that grows fast comes under the rule.
	paceEvery = 250 * time.Millisecond
)

// paceCollector sets how much garbage may pile up, until ctx ends. It
// does nothing when the environment sets GOGC; GOMEMLIMIT holds in any case.
func paceCollector(ctx context.Context, readHeap func() heapUsage) {
	if os.Getenv("GOGC") != "" {
		return
	}
	ticker := time.NewTicker(paceEvery)
	defer ticker.Stop()
	set := plainPercent
	defer func() { debug.SetGCPercent(plainPercent) }()
	before := readHeap()
	var rate allocationRate
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now := readHeap()
		rate = rate.after(now.allocated-before.allocated, paceEvery)
		before = now
		// Setting it stops the program for a moment: not for a change that matters little.
		if p := percentFor(now, rate); p < set*19/20 || p > set*11/10 {
			debug.SetGCPercent(p)
			set = p
		}
	}
}

// heapUsage is in bytes. Go's percentage refers to the sum of live and stacks.
type heapUsage struct {
	live, stacks uint64
	allocated    uint64 // since the start
}

func readHeap() heapUsage {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	return heapUsage{live: s[0].Value.Uint64(), stacks: s[1].Value.Uint64(), allocated: s[2].Value.Uint64()}
}

// allocationRate is a moving average, in bytes a second.
type allocationRate float64

// after is the rate once so many more bytes were allocated in some time.
func (r allocationRate) after(bytes uint64, elapsed time.Duration) allocationRate {
	kept := math.Exp(-elapsed.Seconds() / rateWindow.Seconds())
	return allocationRate(float64(r)*kept + float64(bytes)/elapsed.Seconds()*(1-kept))
}

// percentFor lets as much garbage pile up as the allowance, or as the live heap if that is more. Go would add the stacks,
// so that each connection would cost their size twice.
func percentFor(heap heapUsage, rate allocationRate) int {
	allowance := min(float64(rate)*collectEvery.Seconds(), maxAllowance)
	garbage := max(allowance, float64(heap.live), 1)
	scanned := float64(max(heap.live+heap.stacks, 1))
	return int(min(garbage*100/scanned, topPercent))
}
