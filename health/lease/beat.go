package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// Beat renews a lease at lease time now: one atomic store. It takes no lock unless the
// instance is unhealthy.
func (t *Table) Beat(ref registry.LeaseRef, now time.Duration) liveness.Verdict {
	s := t.slots.at(ref.Number)
	if !s.holds(ref.Grant) {
		return liveness.BeatStale
	}
	s.seen.Store(int64(now))
	state := s.state.Load()
	if state&flagListed != 0 {
		t.unlist(ref)
	}
	switch {
	case state&flagUsed == 0:
		return liveness.BeatStale
	case state&flagEvicting != 0:
		return liveness.BeatPending
	case state&(flagHealthy|flagRecovering) == 0:
		t.wantRecovery(ref)
	}
	return liveness.BeatRenewed
}

// Renew is a beat that succeeds only if nothing about the lease is in flight or wrong:
// what a re-registration needs in order to do without a log entry.
func (t *Table) Renew(ref registry.LeaseRef, now time.Duration) bool {
	s := t.slots.at(ref.Number)
	if !s.holds(ref.Grant) {
		return false
	}
	s.seen.Store(int64(now))
	state := s.state.Load()
	if state&flagListed != 0 {
		t.unlist(ref)
	}
	// Of a lease that others note as silent an entry in the log is the better news.
	const all = flagUsed | flagHealthy | flagFlipping | flagEvicting | flagListed
	return state&all == flagUsed|flagHealthy
}

// unlist has the other nodes told, once, that a lease is silent no more.
func (t *Table) unlist(ref registry.LeaseRef) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.slots.at(ref.Number)
	state := s.state.Load()
	if !s.holds(ref.Grant) || state&flagListed == 0 {
		return
	}
	if t.renewed != nil {
		t.renewed(ref) // first: who sees no mark may rely on the others being told
	}
	s.state.Store(state &^ flagListed)
}

// wantRecovery queues the recovery of an unhealthy lease, once.
func (t *Table) wantRecovery(ref registry.LeaseRef) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.wantRecoveryLocked(ref)
}

func (t *Table) wantRecoveryLocked(ref registry.LeaseRef) {
	s := t.slots.at(ref.Number)
	state := s.state.Load()
	if !s.holds(ref.Grant) || state&(flagUsed|flagHealthy|flagEvicting|flagRecovering) != flagUsed {
		return
	}
	s.state.Store(state | flagRecovering)
	t.recover(ref)
}
