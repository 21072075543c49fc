package transport

import (
	"net"
	"sync/atomic"
	"time"
)

const (
	// acceptBurst is how many connections come in at once before the pace counts.
	acceptBurst = 128
	// maxWait is how long a connection waits for its turn in a storm. The SDKs give up after 3 s, and setting
	// up a connection that its client is about to abandon would take the turn of another.
	maxWait = 2 * time.Second
	// A connection that waited for heldWait was held back. Its client may need heldFor more to register
	// again: the Java SDK does so from a loop that runs every 3 s.
	heldWait, heldFor = 500 * time.Millisecond, 5 * time.Second
)

// Load tells how long a call that arrives now would wait. It is called by Accept, and may take that long.
type Load interface{ Delay() time.Duration }

// admission decides when the connections that have arrived are served.
type admission struct {
	load   Load // may be nil
	pace   pace
	free   time.Time // when the pace is used up to; Accept's alone
	stopCh chan struct{}

	turnedAway atomic.Uint64
	held       atomic.Pointer[time.Time] // when a connection was last held back
}

// admit waits for the turn of a connection, behind which others wait. It reports false if that comes too late in a
// storm, and an error if the listener is closed meanwhile. A short queue is served however long the node stalls.
func (a *admission) admit(arrived time.Time, others int) (bool, error) {
	var delay time.Duration
	if a.load != nil {
		delay = a.load.Delay()
	}
	now := time.Now()
	gap := a.pace.gap(now, others, delay)
	if burst := now.Add(-acceptBurst * a.pace.shortest); a.free.Before(burst) {
		a.free = burst
	}
	turn, latest := a.free.Add(gap), arrived.Add(maxWait)
	inTime, wait := true, turn.Sub(now)
	if a.pace.inStorm() {
		inTime, wait = now.Before(latest) && turn.Before(latest), min(wait, latest.Sub(now))
	}
	if wait > 0 {
		timer := time.NewTimer(wait)
		defer timer.Stop()
		select {
		case now = <-timer.C:
		case <-a.stopCh:
			return false, net.ErrClosed
		}
	}
	if now.Sub(arrived) >= heldWait {
		a.held.Store(new(now))
	}
	if inTime {
		a.free = turn
	} else {
		a.turnedAway.Add(1)
	}
	return inTime, nil
}

// HoldsBack reports whether clients have lately had to wait so long that they may not have registered yet.
func (l *Listener) HoldsBack() bool {
	last := l.admission.held.Load()
	return last != nil && time.Since(*last) < heldFor
}

// Waiting is how many connections wait for their turn.
func (l *Listener) Waiting() int64 { return int64(len(l.arrived)) }

// TurnedAway is how many connections were closed because their turn did not come in time.
func (l *Listener) TurnedAway() uint64 { return l.admission.turnedAway.Load() }
