package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

const (
	// usualPoll is the interval of a poller until it has shown its own: the longest that a node suggests by default.
	usualPoll = 10 * time.Second
	// healthCheck is the interval of the SDKs' health checks over gRPC.
	healthCheck = 5 * time.Second
	// burst is the time within which requests belong to one round, such as those of workers that started together.
	burst = time.Second
	// silentIntervals is how many of its intervals a consumer must miss to count as silent.
	silentIntervals = 3
	// ackTimeout is how long a client in good order may need to acknowledge a push.
	ackTimeout = 5 * time.Second
)

// Requests are the times of a poller's last requests, the newest first and then zeros.
type Requests [6]int64

// add keeps at most three requests of a burst, so that the pause before it stays known.
func (r *Requests) add(at int64) {
	if r[2] == 0 || time.Duration(at-r[2]) >= burst {
		copy(r[1:], r[:])
	}
	r[0] = at
}

func (r *Requests) times() []int64 {
	if n := slices.Index(r[:], 0); n >= 0 {
		return r[:n]
	}
	return r[:]
}

// joinRequests is what one node would know if it had served all.
//
// Up to the time forgotten, requests can be missing, which would look like long pauses. An SDK polls evenly, so its
// requests from back then count only if the later ones show no pause at all. A script's long pause may be real.
func joinRequests(reports []Consumer, lapsed []int64, forgotten int64) (joined Requests) {
	all := slices.Clone(lapsed)
	for _, c := range reports {
		all = append(all, c.Requests.times()...)
	}
	if len(all) == 0 {
		return joined
	}
	slices.Sort(all)
	if !reports[0].pollsEvenly() {
		forgotten = 0
	}
	reliable, _ := slices.BinarySearch(all, forgotten+1)
	lastRound, _ := slices.BinarySearch(all, all[len(all)-1]-int64(burst))
	for _, at := range all[max(0, min(reliable, lastRound-1)):] {
		joined.add(at)
	}
	return joined
}

// Interval is how often the consumer shows that it runs. A poller's is its longest recent pause, and at least that of its SDK.
func (c *Consumer) Interval() time.Duration {
	if c.Protocol == GRPC {
		return healthCheck
	}
	times, interval := c.Requests.times(), usualPoll
	if c.Protocol == HTTP && len(times) > 3 {
		interval = burst
	}
	interval = cmp.Or(sdk.Of(c.Agent).Poll, interval)
	for i := 1; i < len(times); i++ {
		interval = max(interval, time.Duration(times[i-1]-times[i]))
	}
	return interval
}

// hasInterval is false for a poller of which only one round is known, unless its SDK tells. It may ask once a minute.
func (c *Consumer) hasInterval() bool {
	times := c.Requests.times()
	return c.Protocol != HTTP || sdk.Of(c.Agent).Poll != 0 || len(times) > 1 && time.Duration(times[0]-times[len(times)-1]) >= burst
}

// quietSince is from when on the consumer could have given another sign of life.
func (c *Consumer) quietSince() int64 { return max(c.Heard, c.Due) }

// missed reports whether the consumer has let n of its intervals pass without a sign of life.
func (c *Consumer) missed(n time.Duration, now time.Time) bool {
	return c.Heard != 0 && age(c.quietSince(), now) > n*c.Interval()+burst
}

// Silent reports whether the consumer has stopped responding. One that is refused has a reason to ask rarely. A Python
// client may send no health checks, so a connected client must also have left a push unacknowledged.
func (c *Consumer) Silent(now time.Time) bool {
	switch {
	case c.Why == Refused, c.Why == Denied, c.Why == Resubscribing, !c.hasInterval(), c.mayStillRedo(now):
		return false
	case c.Connected() && (c.Why != Unacknowledged || !c.PushMissed):
		return false
	}
	return c.missed(silentIntervals, now)
}

// SingleRead reports whether the consumer is a person's one look at the list.
func (c *Consumer) SingleRead() bool {
	return c.Protocol == HTTP && len(c.Requests.times()) == 1 && interactive(c.Agent)
}

// Shared reports whether one of a poller's last two pauses was shorter than one process of its SDK would make it.
func (c *Consumer) Shared() bool {
	const jitter = 200 * time.Millisecond
	r := &c.Requests
	if c.Protocol != HTTP || r[1] == 0 {
		return false
	}
	shortest := sdk.Of(c.Agent).Poll - jitter
	return time.Duration(r[0]-r[1]) < shortest || r[2] != 0 && time.Duration(r[1]-r[2]) < shortest
}

// MayBeShared reports whether a poller's requests do not rule out several processes.
func (c *Consumer) MayBeShared() bool {
	return c.Shared() || c.Protocol == HTTP && sdk.Of(c.Agent).Poll == 0 && len(c.Requests.times()) > 1
}

// AllPolledSince reports whether each process behind a poller has had its turn since a change.
func (c *Consumer) AllPolledSince(change, now time.Time) bool {
	if !c.Shared() {
		return true
	}
	return now.Sub(change) > c.Interval()+burst && age(c.Due, now) > sdk.Of(c.Agent).Poll+burst
}

// Overdue reports whether it is unusual for this consumer to have been behind for so long.
func (c *Consumer) Overdue(behind time.Duration) bool {
	switch {
	case c.Why == Refused, c.Why == Denied, c.Why == Oversized, c.Why == OldList:
		return true
	case c.Why == Resubscribing, c.Why == Disconnected:
		return behind > sdk.Of(c.Agent).Redo+ackTimeout
	case c.Connected():
		return behind > ackTimeout
	}
	return behind > 2*c.Interval()
}

func age(at int64, now time.Time) time.Duration { return time.Duration(now.UnixNano() - at) }
