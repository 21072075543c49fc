package forward

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

const (
	// Linger is how long a deferred beat waits for others to share its batch. A node that
	// crashes loses the beats of that time and those in flight.
	Linger = 50 * time.Millisecond
	// freshContact is how recently the leader must have answered for beats to be deferred.
	freshContact = IdleEvery + IdleEvery/2
	// retryMarginMs is the time that a client gets to find another node for its next beat.
	retryMarginMs = 2000
)

// Tolerates reports whether a healthy instance that beats every intervalMs survives the
// loss of one beat. If it beat on time so far, the next beat comes before it turns
// unhealthy; however late it was, the next beat comes before it is evicted. The default
// timeouts qualify.
func Tolerates(t registry.Timeouts, intervalMs uint32) bool {
	interval, unhealthy, evicted := int64(intervalMs), int64(t.Beat), int64(t.Delete)
	next := interval + retryMarginMs
	return interval+next <= unhealthy && unhealthy+next <= evicted
}

// mayDeferLocked reports whether b may be answered before the leader has it. Half of the
// queue stays free for beats that need a verdict.
func (c *Collector) mayDeferLocked(b Beat, now time.Duration) bool {
	if !b.Deferrable || c.disconnected || now-c.lastContact > freshContact || len(c.queue) >= maxQueue/2 {
		return false
	}
	if grant, found := c.disputed[b.Known.Number]; found {
		if grant == b.Known.Grant {
			return false
		}
		delete(c.disputed, b.Known.Number)
	}
	return !c.opts.Notes.Lists(b.Known)
}

func (c *Collector) deferLocked(w *waiter) {
	c.queue = append(c.queue, w)
	if c.deferred++; c.deferred == 1 {
		c.linger.Reset(Linger)
	}
}

// settle completes a beat with the leader's verdict. If the leader refuses a deferred beat,
// this node's state is behind: the beat goes again by key, and later beats of the lease
// wait for their verdict, so that the client learns of an eviction.
func (c *Collector) settle(w *waiter, v liveness.Verdict) {
	switch {
	case !w.deferred:
		w.answer(v, nil)
	case v == liveness.BeatRenewed || w.ByKey:
		c.spare.Put(w)
	default:
		c.mu.Lock()
		defer c.mu.Unlock()
		c.disputed[w.Known.Number] = w.Known.Grant
		w.ByKey = true
		c.deferLocked(w)
	}
}

// flushDeferred sends the beats that were acknowledged but not delivered when Run ends.
func (c *Collector) flushDeferred(ctx context.Context) {
	c.mu.Lock()
	c.state = stateClosed
	owed := c.deferred+len(c.buffered) > 0
	c.mu.Unlock()
	if owed {
		c.flush(context.WithoutCancel(ctx))
	}
}
