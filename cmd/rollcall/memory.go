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
	// plainPercent is Go's own rule, which holds where it allows more; topPercent
	// bounds how far a tiny heap strays from it.
	plainPercent, topPercent = 100, 1000
	// paceEvery is how soon a heap that grows fast comes under the rule.
	paceEvery = 250 * time.Millisecond
)

// paceCollector sets how much garbage may pile up, until ctx ends. It
// does nothing when the environment sets GOGC; GOMEMLIMIT holds in any case.
func paceCollector(ctx context.Context, readHeap func() (live, allocated uint64)) {
	if os.Getenv("GOGC") != "" {
		return
	}
	ticker := time.NewTicker(paceEvery)
	defer ticker.Stop()
	set := plainPercent
	defer func() { debug.SetGCPercent(plainPercent) }()
	_, before := readHeap()
	var rate allocationRate
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		live, allocated := readHeap()
		rate, before = rate.after(allocated-before, paceEvery), allocated
		// Setting it stops the program for a moment: not for a change that matters little.
		if p := percentFor(live, rate); p < set*9/10 || p > set*11/10 || p == plainPercent && p != set {
			debug.SetGCPercent(p)
			set = p
		}
	}
}

// readHeap returns the bytes that Go's percentage refers to, and all that were ever allocated.
func readHeap() (live, allocated uint64) {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() + s[1].Value.Uint64(), s[2].Value.Uint64()
}

// allocationRate is a moving average, in bytes a second.
type allocationRate float64

// after is the rate once so many more bytes were allocated in some time.
func (r allocationRate) after(bytes uint64, elapsed time.Duration) allocationRate {
	kept := math.Exp(-elapsed.Seconds() / rateWindow.Seconds())
	return allocationRate(float64(r)*kept + float64(bytes)/elapsed.Seconds()*(1-kept))
}

// percentFor is the garbage that a live heap of so many bytes allows, in percent of it.
func percentFor(live uint64, rate allocationRate) int {
	allowance := min(float64(rate)*collectEvery.Seconds(), maxAllowance)
	return int(min(max(allowance*100/float64(max(live, 1)), plainPercent), topPercent))
}
