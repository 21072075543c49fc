package lease

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Table holds the leader's leases of one term, in dense pages indexed by lease number.
// It observes the replicated leases (registry.LeaseObserver), takes beats and answers which
// leases are due. Safe for concurrent use.
//
// Beats and scans take no lock; everything that changes a slot's flags or grant does.
// The order that closes the race between them: a beat stores seen, then reads the
// flags; whoever claims a lease for a proposal sets the flag, then reads seen again. One
// of the two sees the other.
type Table struct {
	clock *Clock
	rules rules
	slots pages
	// making is set while the table is being made: leases start with the age they had.
	making bool
	// recover is told, under mu, of each lease whose recovery is due; it must not block.
	recover func(registry.LeaseRef)
	// renewed is told, under mu, of each lease that was renewed while other nodes may note
	// it as silent; it must not block. Nil when there is nobody to tell.
	renewed func(registry.LeaseRef)

	counts counts

	// extended is the latest lease time at which leases were renewed without their clients: by the take-over, a
	// restart or a reset. refilling holds from a reset to the next scan, while the state grants all leases again.
	extended  atomic.Int64
	refilling atomic.Bool

	mu sync.Mutex
}

// Options make a Table.
type Options struct {
	Clock *Clock
	// Restored are the ages that leases start with which are granted before Complete; all
	// others start fresh.
	Restored checkpoint.Restored
	// Recover is called for each lease whose recovery is due, Renewed, which may be nil, for
	// each that was renewed while it was listed (Expiring). Both are called under the table's
	// lock and must not block.
	Recover func(registry.LeaseRef)
	Renewed func(registry.LeaseRef)
}

// NewTable makes an empty table that starts now.
func NewTable(o Options) *Table {
	t := &Table{
		clock: o.Clock, rules: rules{start: o.Clock.Now(), restored: o.Restored}, making: true,
		recover: o.Recover, renewed: o.Renewed,
	}
	t.extended.Store(int64(t.rules.start))
	return t
}

// Now is the present lease time.
func (t *Table) Now() time.Duration { return t.clock.Now() }

// Counts are the leases in force, and how many of their instances are unhealthy.
func (t *Table) Counts() (leases, unhealthy int64) {
	return t.counts.leases.Load(), t.counts.unhealthy.Load()
}

// LeaseGranted starts a lease. Until the table is complete it may start with an age.
func (t *Table) LeaseGranted(l registry.Lease) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.slots.ensure(l.Number)
	t.counts.add(s.state.Load(), -1)
	seen := t.clock.Now()
	state := flagUsed | packInterval(l.Timeouts)
	if t.making {
		was, known := t.rules.restored.Of(l.LeaseRef)
		if seen = t.rules.start - was.Age; known {
			state |= flagListed
		}
	}
	if t.refilling.Load() {
		t.extended.Store(int64(seen))
	}
	if l.Healthy {
		state |= flagHealthy
	}
	// Unused while it is half written, so that no scan judges a mixture.
	s.state.Store(0)
	s.index.Store(l.Grant.Index)
	s.seq.Store(l.Grant.Seq)
	s.beat.Store(l.Timeouts.Beat)
	s.expire.Store(l.Timeouts.Delete)
	s.seen.Store(int64(seen))
	s.state.Store(state)
	t.counts.add(state, +1)
}

// LeaseFlipped records the health that the state shows.
func (t *Table) LeaseFlipped(ref registry.LeaseRef, healthy bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.slots.at(ref.Number)
	if !s.holds(ref.Grant) || s.state.Load()&flagUsed == 0 {
		return
	}
	state := s.state.Load()
	next := state &^ flagHealthy
	if healthy {
		next = state&^(flagRecovering|flagHeld) | flagHealthy
	}
	t.counts.add(state, -1)
	s.state.Store(next)
	t.counts.add(next, +1)
}

// LeaseReleased frees a slot.
func (t *Table) LeaseReleased(ref registry.LeaseRef) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.slots.at(ref.Number)
	if !s.holds(ref.Grant) {
		return
	}
	t.counts.add(s.state.Load(), -1)
	s.state.Store(0)
}

// LeasesReset frees all slots. Those that are granted after it start fresh.
func (t *Table) LeasesReset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.making = false
	t.refilling.Store(true)
	t.slots.each(func(s slot) { s.state.Store(0) })
	t.counts.leases.Store(0)
	t.counts.unhealthy.Store(0)
}

// Complete ends the making of the table: leases granted from now on start fresh.
func (t *Table) Complete() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.making = false
}

// Restart starts every lease anew at lease time now, as a take-over does.
func (t *Table) Restart() {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := int64(t.clock.Now())
	t.extended.Store(now)
	t.slots.each(func(s slot) { s.seen.Store(now) })
}

// counts are the numbers of leases and of unhealthy ones among them.
type counts struct{ leases, unhealthy atomic.Int64 }

// add counts a slot's state in or out.
func (c *counts) add(state uint32, by int64) {
	if state&flagUsed == 0 {
		return
	}
	c.leases.Add(by)
	if state&flagHealthy == 0 {
		c.unhealthy.Add(by)
	}
}
