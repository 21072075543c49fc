// Package pause notices that this process did not run, as under SIGSTOP or on a stalled host.
package pause

import (
	"sync/atomic"
	"time"
)

// Detector finds pauses from the gaps between the ticks of a loop. It is safe for concurrent use.
type Detector struct {
	// Shortest is the shortest delay of a tick that counts as a pause.
	Shortest time.Duration

	due     atomic.Pointer[time.Time] // of the next tick; nil before the first
	resumed atomic.Pointer[time.Time]
}

// Tick records that the loop runs at now, and that its next tick is due after interval.
func (d *Detector) Tick(now time.Time, interval time.Duration) {
	d.Resumed(now)
	d.due.Store(new(now.Add(interval)))
}

// Resumed is when the process went on after its last pause, the zero time if it had none. It
// notices a pause itself, since the loop need not be the first goroutine to run after one.
func (d *Detector) Resumed(now time.Time) time.Time {
	if due := d.due.Load(); due != nil && now.Sub(*due) > d.Shortest {
		d.resumed.Store(new(now))
		d.due.CompareAndSwap(due, new(now))
	}
	if resumed := d.resumed.Load(); resumed != nil {
		return *resumed
	}
	return time.Time{}
}
