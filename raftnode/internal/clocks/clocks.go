// Package clocks keeps a node's time right while its wall clock is wrong, as after a reboot with the hardware clock in
// local time. It compares that clock with the monotonic one and with those of the voters, and starts no goroutine.
package clocks

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// agreement is the largest difference between clocks that agree.
	agreement = time.Minute
	// tolerance is how far a clock may be from an agreeing majority, and how far it may jump unchecked. It is above
	// agreement, so that a clock near the limit does not keep changing between right and wrong.
	tolerance = 2 * agreement
	// patience is how long after a jump a silent voter may still contradict it.
	patience = 3 * time.Second
)

// Reading is the response of another voter.
type Reading struct {
	// Clock is zero if the voter's version reports none.
	Clock time.Time
	// Asked is when the question was sent, by this node's monotonic clock.
	Asked time.Time
}

// Voters is what a node knows of the voters.
type Voters struct {
	Count int
	// Self reports whether this node is one of them.
	Self bool
	// Others are the recent responses.
	Others []Reading
}

// Verdict is the result of a comparison.
type Verdict struct {
	// Agreed reports whether the clocks of a majority agree.
	Agreed bool
	// Wrong means that this node's clock is too far from that majority.
	Wrong bool
	// Ahead is how far this node's clock is ahead of the nearest one of that majority, or without one, of the nearest other voter's.
	Ahead time.Duration
}

// Keeper holds the time that a node uses. Its methods are safe for concurrent use.
//
// It describes each clock by its origin: what the clock would have shown when the Keeper was made, in nanoseconds since
// 1970. An origin stays the same while its clock runs steadily.
type Keeper struct {
	wall    func() time.Time
	made    time.Time
	trusted atomic.Int64 // the origin of the time in use

	mu      sync.Mutex
	own     time.Duration // the origin of the wall clock at the last comparison
	jumped  time.Time     // when a comparison last found that changed
	verdict Verdict
}

// New trusts the wall clock until Compare has reasons not to.
func New(wall func() time.Time) *Keeper {
	k := &Keeper{wall: wall, made: time.Now()}
	k.own = k.origin(wall(), time.Now())
	k.trusted.Store(int64(k.own))
	return k
}

func (k *Keeper) origin(shown, at time.Time) time.Duration {
	return time.Duration(shown.UnixNano()) - at.Sub(k.made)
}

// Now is the wall clock. While that is wrong, or has jumped and Compare has not accepted it, Now is the last trusted
// time, advanced by the monotonic clock. It takes no lock.
func (k *Keeper) Now() time.Time {
	now := k.wall()
	off := k.origin(now, time.Now()) - time.Duration(k.trusted.Load())
	if off.Abs() <= tolerance {
		return now
	}
	return now.Round(0).Add(-off) // Add would move the monotonic reading too
}

// Verdict is that of the last comparison.
func (k *Keeper) Verdict() Verdict {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.verdict
}

// Compare decides which time to trust.
func (k *Keeper) Compare(voters Voters) Verdict {
	k.mu.Lock()
	defer k.mu.Unlock()
	own := k.origin(k.wall(), time.Now())
	if (own - k.own).Abs() > agreement {
		k.jumped = time.Now()
	}
	k.own = own
	others, heard := k.origins(voters.Others)
	all := slices.Clone(others)
	if voters.Self {
		all = append(all, own)
		heard++
	}
	quorum := voters.Count/2 + 1
	if majority := agreeing(all, quorum); len(majority) > 0 {
		k.follow(nearest(majority, own))
		return k.verdict
	}
	k.verdict = Verdict{}
	if len(others) > 0 {
		k.verdict.Ahead = own - nearest(others, own)
	}
	// The trusted time stays for as long as a voter supports it, or those who might have not responded.
	trusted := time.Duration(k.trusted.Load())
	supported := slices.ContainsFunc(others, func(other time.Duration) bool { return (other - trusted).Abs() <= tolerance })
	askedAll := heard == voters.Count || time.Since(k.jumped) >= patience
	abandoned := heard >= quorum && askedAll && !supported
	if abandoned || (own-trusted).Abs() <= tolerance {
		k.trusted.Store(int64(own))
	}
	return k.verdict
}

// origins leaves out the responses from before a jump of the own clock. After a suspended machine has resumed, they
// would make its right clock look wrong, since the monotonic clock has stood still.
func (k *Keeper) origins(readings []Reading) (origins []time.Duration, heard int) {
	for _, r := range readings {
		if r.Asked.Before(k.jumped) {
			continue
		}
		heard++
		if !r.Clock.IsZero() {
			origins = append(origins, k.origin(r.Clock, r.Asked))
		}
	}
	return origins, heard
}

// follow judges the own clock by the nearest one of an agreeing majority.
func (k *Keeper) follow(majority time.Duration) {
	limit := tolerance
	if k.verdict.Wrong {
		limit = agreement
	}
	ahead := k.own - majority
	k.verdict = Verdict{Agreed: true, Wrong: ahead.Abs() > limit, Ahead: ahead}
	if k.verdict.Wrong {
		k.trusted.Store(int64(majority))
		return
	}
	k.trusted.Store(int64(k.own))
}

// agreeing returns the origins that are part of some quorum whose clocks agree.
func agreeing(origins []time.Duration, quorum int) (members []time.Duration) {
	slices.Sort(origins)
	for i := 0; i+quorum <= len(origins); i++ {
		group := origins[i : i+quorum]
		if group[quorum-1]-group[0] <= agreement {
			members = append(members, group...)
		}
	}
	return members
}

func nearest(origins []time.Duration, to time.Duration) time.Duration {
	best := origins[0]
	for _, origin := range origins[1:] {
		if (origin - to).Abs() < (best - to).Abs() {
			best = origin
		}
	}
	return best
}
