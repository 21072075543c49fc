package lease

import (
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
)

// leastGrace is what a leader gives in any case, so that beats which the other nodes
// buffered come before it judges.
const leastGrace = 500 * time.Millisecond

// rules tell what is due. They are values that never change in a term.
type rules struct {
	// start is the lease time at which the term's table was made.
	start time.Duration
	// restored are the leases that were known when the table was made.
	restored checkpoint.Restored
}

// evictable tells whether a lease of that age is to be evicted at lease time now. A
// lease that the storm guard holds has one more delete timeout.
func (r *rules) evictable(s slot, number, state uint32, age, now time.Duration) bool {
	timeout := s.deleteTimeout()
	if state&flagHeld != 0 {
		timeout *= 2
	}
	return age > timeout && r.graceOver(s, number, state, age, now)
}

// flippable tells whether a lease of that age is to become unhealthy at lease time now.
func (r *rules) flippable(s slot, number, state uint32, age, now time.Duration) bool {
	return state&(flagHealthy|flagFlipping) == flagHealthy && age > s.beatTimeout() && r.graceOver(s, number, state, age, now)
}

// graceOver tells whether a lease has had its grace: it was renewed in this term, or leaders
// that took it over silent, this one included, have given it that time together. So each of
// its two timers starts at the smaller of its age and its timeout less what is owed still.
func (r *rules) graceOver(s slot, number, state uint32, age, now time.Duration) bool {
	if now-age > r.start {
		return true
	}
	return now-r.start > max(graceOf(state)-r.graceUsed(s, number), leastGrace)
}

// graceUsed is how much grace leaders before this one gave a lease.
func (r *rules) graceUsed(s slot, number uint32) time.Duration {
	ref := s.ref(number)
	was, _ := r.restored.Of(ref)
	return was.GraceUsed
}
