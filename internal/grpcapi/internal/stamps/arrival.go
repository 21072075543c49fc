package stamps

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// tolerated is how far the floor may be behind an arrival without delaying a response. A fleet that starts stays
	// within it by registering. The push that follows a subscription makes up the rest.
	tolerated = time.Second
	// maxWait is how long the responses of one connection wait for the floor, all together.
	maxWait = 250 * time.Millisecond
)

// Arrival dates the lists of one connection. The zero value leaves them their change stamps. After Begin it is safe
// for concurrent use.
type Arrival struct {
	floor    *Floor
	at       time.Time
	first    sync.Once
	deadline time.Time // of all waits; set by first
	passed   atomic.Bool
	gaveUp   atomic.Bool
}

// Begin notes that the client has connected just now. A nil floor changes nothing.
func (a *Arrival) Begin(floor *Floor) {
	a.floor = floor
	a.at = time.Now()
}

// Await is Date for a response. A connection's first call has the floor raised. If that is far behind, it blocks
// for up to 250 ms, and so do the calls that come meanwhile.
func (a *Arrival) Await(ctx context.Context) Date {
	if a.Early() {
		a.raiseFloor(ctx)
	}
	return a.Date()
}

func (a *Arrival) raiseFloor(ctx context.Context) {
	a.first.Do(func() {
		a.deadline = time.Now().Add(maxWait)
		a.floor.request(a.at)
	})
	// Waiting for a.at itself would make a client that arrives during another's entry wait for the next one.
	enough := a.at.Add(-tolerated)
	if a.floor.passed(enough) {
		return
	}
	ctx, cancel := context.WithDeadline(ctx, a.deadline)
	defer cancel()
	a.floor.await(ctx, enough)
	if !a.floor.passed(enough) {
		a.gaveUp.Store(true)
	}
}

// GaveUp reports whether a response has gone out although the floor was far behind.
func (a *Arrival) GaveUp() bool { return a.gaveUp.Load() }

// Early reports whether the floor has yet to pass the arrival.
func (a *Arrival) Early() bool {
	if a.floor == nil || a.passed.Load() {
		return false
	}
	if !a.floor.passed(a.at) {
		return true
	}
	a.passed.Store(true)
	return false
}

// Date must be taken before the service is read. Otherwise an old list could get the stamp of its successor.
func (a *Arrival) Date() Date {
	if a.floor == nil {
		return Date{}
	}
	early := a.Early() // first, since the floor may rise in between
	return Date{floor: a.floor.value(), Early: early}
}

// Date is what one list is sent with.
type Date struct {
	floor int64
	// Early says that the client may have a newer list from elsewhere, and ignore this one.
	Early bool
}

// Stamp is the lastRefTime of a service's list.
func (d Date) Stamp(s *registry.Service) int64 { return max(s.Stamp, d.floor, 0) }
