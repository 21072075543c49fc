package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Claim is a lease that is marked as having a flip or an eviction in flight, until it is
// released.
type Claim struct {
	Ref registry.LeaseRef
	// seen is the last renewal when it was claimed.
	seen int64
}

// Age is how long the claimed lease had gone without a renewal at a lease time.
func (c Claim) Age(at time.Duration) time.Duration { return at - time.Duration(c.seen) }

// ClaimFlips marks those leases that are still due at the lease time of the scan that
// found them, and returns what to propose. It goes by the scan's time and not by the
// present one: a pause in between must not make anybody older.
func (t *Table) ClaimFlips(numbers []uint32, at time.Duration) []Claim {
	return t.claim(numbers, at, flagFlipping, t.rules.flippable)
}

// ClaimEvicts is ClaimFlips for evictions. A lease whose flip is in flight may be
// claimed too: the flip comes first in the log.
func (t *Table) ClaimEvicts(numbers []uint32, at time.Duration) []Claim {
	return t.claim(numbers, at, flagEvicting, t.rules.evictable)
}

// claim sets the flag of each lease that is due before it reads the last renewal again: a
// beat stores that and then reads the flags, so one of the two sees the other.
func (t *Table) claim(
	numbers []uint32, at time.Duration, flag uint32, due func(s slot, number, state uint32, age, now time.Duration) bool,
) (claims []Claim) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, number := range numbers {
		s := t.slots.at(number)
		state := s.state.Load()
		if state&flagUsed == 0 || state&flagEvicting != 0 || !due(s, number, state, s.age(at), at) {
			continue
		}
		s.state.Store(state | flag)
		seen := s.seen.Load()
		if !due(s, number, state, at-time.Duration(seen), at) {
			s.state.Store(state)
			continue
		}
		claims = append(claims, Claim{Ref: s.ref(number), seen: seen})
	}
	return claims
}

// ReleaseFlips ends claims whose outcome is known and applied. A lease that was renewed
// after its claim and is unhealthy now is to recover.
func (t *Table) ReleaseFlips(claims []Claim) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range claims {
		s := t.slots.at(c.Ref.Number)
		if !s.holds(c.Ref.Grant) {
			continue
		}
		s.state.Store(s.state.Load() &^ flagFlipping)
		if s.seen.Load() != c.seen {
			t.wantRecoveryLocked(c.Ref)
		}
	}
}

// ReleaseEvicts ends claims whose outcome is known and applied.
func (t *Table) ReleaseEvicts(claims []Claim) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range claims {
		t.clear(c.Ref, flagEvicting)
	}
}

// Recoverable is what of refs is still unhealthy and waits for its recovery.
func (t *Table) Recoverable(refs []registry.LeaseRef) []command.HealthItem {
	t.mu.Lock()
	defer t.mu.Unlock()
	items := make([]command.HealthItem, 0, len(refs))
	for _, ref := range refs {
		s := t.slots.at(ref.Number)
		if !s.holds(ref.Grant) {
			continue
		}
		state := s.state.Load()
		const all = flagUsed | flagHealthy | flagRecovering | flagEvicting
		if state&all == flagUsed|flagRecovering {
			items = append(items, command.HealthItem{Lease: ref.Number, Grant: ref.Grant, Healthy: true})
		} else {
			s.state.Store(state &^ flagRecovering)
		}
	}
	return items
}

// ReleaseRecoveries ends recoveries whose outcome is known and applied.
func (t *Table) ReleaseRecoveries(refs []registry.LeaseRef) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, ref := range refs {
		t.clear(ref, flagRecovering)
	}
}

// clear takes a flag from a lease that is still the same. The table's lock is held.
func (t *Table) clear(ref registry.LeaseRef, flag uint32) {
	if s := t.slots.at(ref.Number); s.holds(ref.Grant) {
		s.state.Store(s.state.Load() &^ flag)
	}
}

// Hold gives leases that are due for eviction one more delete timeout, once. It returns
// how many it held, and those that have had theirs, in the space of numbers.
func (t *Table) Hold(numbers []uint32) (held int, spent []uint32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	spent = numbers[:0]
	for _, number := range numbers {
		s := t.slots.at(number)
		state := s.state.Load()
		switch {
		case state&flagUsed == 0 || state&flagEvicting != 0:
		case state&flagHeld != 0:
			spent = append(spent, number)
		default:
			s.state.Store(state | flagHeld)
			held++
		}
	}
	return held, spent
}
