package conn

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Ack takes an acknowledgement. One of nothing that is awaited says only that the client
// is there.
func (c *Conn) Ack(a message.Ack) {
	now := time.Now()
	c.mu.Lock()
	id := string(a.RequestID)
	w := c.acks[id]
	if w == nil {
		c.mu.Unlock()
		return
	}
	delete(c.acks, id)
	if w.delivery != nil {
		c.answered(w, now, a.OK())
	}
	c.mu.Unlock()
	if w.done != nil {
		w.done(a.OK())
	}
}

// answered notes what became of a push, and lets the next one follow. It needs mu.
func (c *Conn) answered(w *awaited, now time.Time, taken bool) {
	d := w.delivery
	d.id = ""
	if taken {
		d.misses = 0
		d.took(consumers.List{Revision: d.holding.sent, Empty: d.holding.sentEmpty}, now, d.since)
		d.holding.unconfirmed = d.holding.unconfirmed && !d.holding.settled
		if d.holding.early {
			d.holding.unconfirmed = true
			c.repeatAfterArrival(d)
		}
		d.tally.acked(w.sent, now)
	} else {
		d.tally.missed()
		opts := &c.table.opts
		c.repeat(d, now.Add(min(opts.RetryFirst<<min(d.misses, 16), opts.RetryMost)))
		d.misses++
	}
	c.retire(d)
	c.queue(d)
}

// tick looks after what is awaited and what is to be sent again; false when that is nothing
// any more.
func (c *Conn) tick(now time.Time) (more bool) {
	c.mu.Lock()
	var silent []func(bool)
	for id, w := range c.acks {
		if w.sent.IsZero() || now.Sub(w.sent) < c.table.opts.AckTimeout {
			continue
		}
		delete(c.acks, id)
		if w.delivery != nil {
			c.answered(w, now, false)
		} else if w.done != nil {
			silent = append(silent, w.done)
		}
	}
	for d, at := range c.later {
		if now.Before(at) || at.IsZero() && c.state.Arrival.Early() {
			continue
		}
		delete(c.later, d)
		d.again = true
		if d.redundant && c.table.busy() {
			c.postpone(d, notify.LongLeeway)
			continue
		}
		d.wanted = true
		c.queue(d)
	}
	more = len(c.acks) > 0 || len(c.later) > 0 || c.doomed != ""
	if !more { // an empty map keeps its memory, and most connections are now idle for long
		c.acks = nil
		c.later = nil
	}
	doomed := c.doomed
	if doomed != "" && now.Before(c.doom) {
		doomed = ""
	}
	c.mu.Unlock()
	if doomed != "" {
		c.Close(doomed)
		more = false
	}
	for _, done := range silent {
		done(false)
	}
	return more
}

// examine is one look at whether the client is still there; it gives the reason to end the
// connection, or "".
func (c *Conn) examine(now time.Time) Reason {
	o := &c.table.opts
	idle := now.Sub(time.Unix(0, c.active.Load()))
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.ended:
		return ""
	case c.stream == nil:
		if now.Sub(c.opened) > o.SetupTimeout {
			return NotSetUp
		}
		return ""
	case !c.since.IsZero() && now.Sub(c.since) > o.BlockedAfter:
		return Blocked
	case idle < o.IdleAfter || now.Sub(c.opened) < o.Quiet:
		c.asked = time.Time{}
		return ""
	case c.asked.IsZero():
		c.asked = now
		c.control = append(c.control, control{build: func(id string) *payload.Payload { return message.Detect(id) }})
		c.wake()
		return ""
	case now.Sub(c.asked) >= o.DetectTimeout:
		return Silent
	}
	return ""
}

// excuse has what is waited for counted from now on.
func excuse(c *Conn, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.asked.IsZero() {
		c.asked = now
	}
	if !c.since.IsZero() {
		c.since = now
	}
	for _, w := range c.acks {
		if !w.sent.IsZero() {
			w.sent = now
		}
	}
}
