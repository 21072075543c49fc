// Package busy tells whether this process has more work than CPU, by how long its work waits.
// Unlike CPU usage alone, that needs no knowledge of quotas or of what else runs on the machine.
//
// It starts no goroutine: a reading is taken when somebody asks.
package busy

import (
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// period is the least time that a reading covers. One that covers more than stale says
	// nothing about the present.
	period, stale = 20 * time.Millisecond, 500 * time.Millisecond
	// A node is busy from this mean wait for a core, if it also has this many calls a second.
	// With fewer calls there is nothing to make way for.
	busyDelay, busyCalls = 100 * time.Microsecond, 100
	// linger bridges the gaps in which all callers wait for one commit.
	linger = 100 * time.Millisecond
)

// Scheduler reports totals that only grow.
type Scheduler interface {
	// Waits is how often a goroutine waited for a core, and for how long in all.
	Waits() (count uint64, total time.Duration)
	// CPU is the time for which the process has run, on all cores together.
	CPU() time.Duration
	// Queued is the time for which its threads were ready to run but got no core, if the system tells.
	// It falls when a thread ends.
	Queued() (total time.Duration, known bool)
}

// Gauge measures the load. It is safe for concurrent use and does not block.
type Gauge struct {
	calls atomic.Uint64 // since the last reading

	mu        sync.Mutex
	scheduler Scheduler
	read      time.Time
	count     uint64
	total     time.Duration
	delay     time.Duration
	usage     usage
	busyUntil time.Time
}

// New makes a Gauge of a scheduler, such as a Runtime.
func New(s Scheduler) *Gauge { return &Gauge{scheduler: s} }

// Called counts a call of a client.
func (g *Gauge) Called() { g.calls.Add(1) }

// Busy reports whether many calls are competing for too few cores.
func (g *Gauge) Busy() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	g.refresh(now)
	return now.Before(g.busyUntil)
}

// refresh takes a reading if one is due. It needs mu.
func (g *Gauge) refresh(now time.Time) {
	elapsed := now.Sub(g.read)
	if elapsed < period {
		return
	}
	count, total := g.scheduler.Waits()
	calls := g.calls.Swap(0)
	if elapsed > stale || count == g.count {
		g.delay = 0
	} else {
		g.delay = (g.delay + (total-g.total)/time.Duration(count-g.count)) / 2
	}
	// The calls of one burst wait for each other even on a node that is idle otherwise, so usage counts too.
	if g.delay >= busyDelay && float64(calls) >= busyCalls*elapsed.Seconds() && g.usage.high(g.scheduler, now) {
		g.busyUntil = now.Add(linger)
	}
	g.read, g.count, g.total = now, count, total
}

// Runtime is Go's scheduler, which records a sample of the waits. It is not safe for concurrent use.
type Runtime struct{ sample [1]metrics.Sample }

// Waits implements Scheduler.
func (r *Runtime) Waits() (count uint64, total time.Duration) {
	r.sample[0].Name = "/sched/latencies:seconds"
	metrics.Read(r.sample[:])
	h := r.sample[0].Value.Float64Histogram()
	for i, n := range h.Counts {
		count += n
		total += time.Duration(n) * time.Duration(max(h.Buckets[i], 0)*float64(time.Second))
	}
	return count, total
}
