package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// Expiring lists those of numbers that are silent at lease time now, or had no beat since
// this leader took over: should the term end before an interval is over, the next leader
// must not start all of them afresh again. What is listed is marked, so that the other
// nodes are told when it is renewed.
func (t *Table) Expiring(numbers []uint32, now time.Duration) []liveness.SilentLease {
	if len(numbers) == 0 {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	list := make([]liveness.SilentLease, 0, min(len(numbers), liveness.MaxSilentLeases))
	for _, number := range numbers {
		if len(list) == liveness.MaxSilentLeases {
			break
		}
		s := t.slots.at(number)
		state := s.state.Load()
		if state&flagUsed == 0 {
			continue
		}
		s.state.Store(state | flagListed) // before seen is read: a beat stores that first
		age, given := s.age(now), time.Duration(0)
		if now-age <= t.rules.start {
			given = t.rules.graceUsed(s, number) + now - t.rules.start
		} else if age <= silenceOf(state) {
			s.state.Store(state)
			continue
		}
		list = append(list, liveness.SilentLease{
			LeaseRef: s.ref(number), Age: max(checkpoint.Milliseconds(age), 1), Given: checkpoint.Milliseconds(min(given, age)),
		})
	}
	return list
}

// Ages are how long ago leases had their last beat at lease time now, below 0 for those
// that are not in force under that grant. It takes no lock and changes nothing.
func Ages(t *Table, refs []registry.LeaseRef, now time.Duration) []time.Duration {
	ages := make([]time.Duration, 0, len(refs))
	for _, ref := range refs {
		s := t.slots.at(ref.Number)
		if !s.holds(ref.Grant) || s.state.Load()&flagUsed == 0 {
			ages = append(ages, -1)
			continue
		}
		ages = append(ages, s.age(now))
	}
	return ages
}

// Unheard reports whether a lease is in force and was last renewed by the leader itself, not by a heartbeat or a
// registration. It takes no lock.
func (t *Table) Unheard(ref registry.LeaseRef) bool {
	s := t.slots.at(ref.Number)
	return s.holds(ref.Grant) && s.state.Load()&flagUsed != 0 && s.seen.Load() <= t.extended.Load()
}
