package visibility

import (
	"slices"
	"time"
)

const (
	// waitTrips is the wait in round trips. A commit may find the previous notice on its way, so a
	// member needs up to two; the rest is room for jitter.
	waitTrips = 4
	// MaxWait caps the wait that follows the round trip.
	MaxWait = 250 * time.Millisecond
)

// roundTrips holds how long a member took for its last responses. There are as many as a late
// member is asked, so one commit is enough to notice a slower link.
type roundTrips struct {
	samples [lateTries]time.Duration
	count   int
}

func (r *roundTrips) add(took time.Duration) {
	r.samples[r.count%len(r.samples)] = took
	r.count++
}

// shortest is the best estimate of the link itself: a busy member only adds to it. There must be a sample.
func (r *roundTrips) shortest() time.Duration {
	return slices.Min(r.samples[:min(r.count, len(r.samples))])
}

// Wait is how long a write is held for a member at present.
func (t *Tracker) Wait() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.wait
}

// adapt sets the wait by the round trip to the farthest voter that a majority needs. Every commit
// pays that round trip anyway, and no slow member beyond the majority can raise it. The lock is held.
func (t *Tracker) adapt(now time.Time) {
	voters, trips := 1, make([]time.Duration, 1, 8) // the leader itself
	for _, l := range t.lines {
		if !l.votes {
			continue
		}
		voters++
		if silent := !l.asked.IsZero() && now.Sub(l.asked) > answerWithin; l.trips.count > 0 && !silent {
			trips = append(trips, l.trips.shortest())
		}
	}
	if needed := voters / 2; needed < len(trips) {
		slices.Sort(trips)
		t.wait = max(t.opts.Wait, min(waitTrips*trips[needed], MaxWait))
	}
}

// inTime reports whether a member that responded after so long can keep up: if the wait follows
// the round trip, two such responses must fit into it. The lock is held.
func (t *Tracker) inTime(took time.Duration) bool { return took <= max(t.opts.Wait, t.wait/2) }
