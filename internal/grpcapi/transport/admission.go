package transport

import (
	"net"
	"net/netip"
	"sync/atomic"
	"time"
)

const (
	// acceptBurst is how many connections come in at once before the pace counts.
	acceptBurst = 128
	// maxWait is when the SDKs abandon a connection. Closing it sooner would use up the attempts of a start faster.
	maxWait = 3 * time.Second
	// abandonedAfter ends any wait in a storm. Abandoned connections would otherwise pile up to the Listener's limit.
	abandonedAfter = 2 * maxWait
	// A connection that waited for heldWait was held back. Its client may need heldFor more to register
	// again: the Java SDK does so from a loop that runs every 3 s.
	heldWait, heldFor = 500 * time.Millisecond, 5 * time.Second
	// publishersFor is how long a storm uses one reading of the publishers' addresses.
	publishersFor = 10 * time.Second
)

// Load describes the node to Accept, which calls its methods.
type Load interface {
	// Delay is how long a call that arrives now would wait. It may take that long.
	Delay() time.Duration
	// Publishers returns the addresses of the clients that have instances registered, at any node. It is called seldom,
	// and only in a storm, in which connections from other addresses hardly wait.
	Publishers() map[netip.Addr]bool
}

// admission decides when the connections that have arrived are served, and in which order.
type admission struct {
	load   Load
	line   line
	stopCh chan struct{}

	// These are Accept's alone.
	pace           pace
	free           time.Time // when the pace is used up to
	publishers     map[netip.Addr]bool
	publishersRead time.Time

	turnedAway atomic.Uint64
	held       atomic.Pointer[time.Time] // when a connection was last held back
}

// admit waits for the next turn and returns the connection that gets it, nil if none is left. It fails if the
// listener is closed meanwhile. A short queue is served in order, however long the node stalls.
func (a *admission) admit() (*Socket, error) {
	if err := a.awaitTurn(); err != nil {
		return nil, err
	}
	now := time.Now()
	if a.line.longestWait(now) >= heldWait {
		a.held.Store(&now)
	}
	if !a.pace.inStorm() {
		a.publishers = nil
		return a.line.takeOldest(now), nil
	}
	a.closeAbandoned(now)
	if a.publishers == nil || now.Sub(a.publishersRead) >= publishersFor {
		a.publishers, a.publishersRead = a.load.Publishers(), now
	}
	return a.line.takeInStorm(a.publishers), nil
}

func (a *admission) awaitTurn() error {
	delay := a.load.Delay()
	now := time.Now()
	if burst := now.Add(-acceptBurst * a.pace.shortest); a.free.Before(burst) {
		a.free = burst
	}
	if a.free = a.free.Add(a.pace.gap(now, a.line.len()-1, delay)); !a.free.After(now) {
		return nil
	}
	timer := time.NewTimer(a.free.Sub(now))
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-a.stopCh:
		return net.ErrClosed
	}
}

// closeAbandoned closes the connections that have waited for maxWait, or for abandonedAfter if the node had time all the while.
func (a *admission) closeAbandoned(now time.Time) {
	by := now.Add(-maxWait)
	if a.pace.overloaded.Before(by) {
		by = a.pace.overloaded
	}
	if longest := now.Add(-abandonedAfter); by.Before(longest) {
		by = longest
	}
	a.turnedAway.Add(a.closeWaiting(by))
}

// closeWaiting closes the connections that arrived by a time and still wait.
func (a *admission) closeWaiting(by time.Time) (closed uint64) {
	for s := a.line.takeOldest(by); s != nil; s = a.line.takeOldest(by) {
		_ = s.Close() // nothing was written to it
		closed++
	}
	return closed
}

// HoldsBack reports whether clients have lately had to wait so long that they may not have registered yet.
func (l *Listener) HoldsBack() bool {
	last := l.admission.held.Load()
	return last != nil && time.Since(*last) < heldFor
}

// Waiting is how many connections wait for their turn.
func (l *Listener) Waiting() int64 { return int64(l.admission.line.len()) }

// TurnedAway is how many connections were closed because their turn did not come in time.
func (l *Listener) TurnedAway() uint64 { return l.admission.turnedAway.Load() }
