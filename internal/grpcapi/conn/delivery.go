package conn

import (
	"math"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/fairshare"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
)

// source is anything of which a client must hold the newest state.
type source interface {
	// render returns the present state, unless its version is not above newerThan or it cannot be
	// sent. It is called without a lock held.
	render(newerThan int64) (m rendered, ok bool)
	// envelop makes the message that carries what was rendered, as the first part of its More.
	envelop(id string, m rendered) *payload.Payload
}

// rendered is one state of a source. Connections share the bytes.
type rendered struct {
	version  int64
	shared   []byte
	deflated []byte // the first part of the message's More as payload.Deflate returns it; nil to send it uncompressed
	followUp int    // the cost of the calls that the message causes
	starved  bool   // there is no memory for the message now

	list      consumers.List // of a service
	stamp     int64          // its lastRefTime, which may be above version
	early     bool           // see stamps.Date
	oversized bool           // the client cannot be sent it
}

// size is what sending takes, without the envelope.
func (r rendered) size() int {
	if r.deflated != nil {
		return len(r.deflated)
	}
	return len(r.shared)
}

// cost is what the budget is charged. Sending a compressed message takes more CPU than its size
// suggests, as its checksum covers the uncompressed bytes.
func (r rendered) cost() int { return max(r.size(), len(r.shared)/4) + r.followUp }

// delivery keeps a client up to date with a source. Changes merge while it waits: for the end of
// a hold, for the acknowledgement of its last message, for the budget, for memory or for the writer.
// A message that is not acknowledged is sent again. The connection's lock guards all that changes.
type delivery struct {
	conn   *Conn
	source source
	share  *fairshare.Share
	tally  tally

	holding holding

	told    int64     // the newest version that the client was given
	since   time.Time // the oldest change that waits
	settled time.Time // a message sent before this is repeated then
	id      string    // of the message whose acknowledgement is awaited
	misses  int       // messages in a row that were not acknowledged

	wanted    bool // the source is to be looked at
	again     bool // and to be sent whatever was told
	late      bool // it had to wait since it became wanted
	held      bool // see Conn.hold
	postponed bool // see Conn.postpone
	redundant bool // the push after the subscription is unlikely to tell the client anything
	waiting   bool // for the budget
	granted   bool // by the budget, for one message
	gone      bool
}

// begin sets a delivery up. Those of one topic draw on one share of the budget. It needs mu.
func (c *Conn) begin(d *delivery, s source, topic any) {
	*d = delivery{conn: c, source: s, share: c.table.budget.Join(topic), tally: c.table.metrics}
}

// end stops a delivery. It needs mu.
func (c *Conn) end(d *delivery) {
	d.gone = true
	d.lacksSince(time.Time{})
	delete(c.later, d)
	delete(c.acks, d.id)
	c.ready.Remove(d)
	c.table.holds.remove(d)
	d.share.Leave(d)
}

// changed notes that the source has changed, first at since. It needs mu.
func (c *Conn) changed(d *delivery, since time.Time) {
	d.noteChange(since)
	d.wanted = true
	c.queue(d)
}

// noteChange needs mu.
func (d *delivery) noteChange(since time.Time) {
	if d.since.IsZero() || since.Before(d.since) {
		d.since = since
	}
	if d.holding.lacks == 0 {
		d.lacksSince(since)
	}
}

// repeat has the present state sent at a time, unless a message is sent before. It needs mu.
func (c *Conn) repeat(d *delivery, at time.Time) {
	if c.later == nil {
		c.later = make(map[*delivery]time.Time)
	}
	c.later[d] = at
	c.table.watch(c)
}

// repeatAfterArrival has the present list sent once it is dated after the connection, unless a repeat is planned
// already. It needs mu.
func (c *Conn) repeatAfterArrival(d *delivery) {
	if _, planned := c.later[d]; !planned {
		c.repeat(d, time.Time{})
	}
}

// repeatFrom has the present state sent at a time, whatever is sent before. It needs mu.
func (c *Conn) repeatFrom(d *delivery, at time.Time) {
	d.settled = at
	c.repeat(d, at)
}

// Granted implements fairshare.Waiter.
func (d *delivery) Granted() {
	d.conn.mu.Lock()
	defer d.conn.mu.Unlock()
	d.waiting, d.granted = false, true
	d.conn.queue(d)
}

// sendable reports whether the writer is to look at the source now. It needs mu.
func (d *delivery) sendable() bool {
	return d.wanted && !d.gone && !d.held && !d.waiting && d.id == ""
}

// queue hands a delivery to the writer unless it waits for something else. It needs mu.
func (c *Conn) queue(d *delivery) {
	if !d.sendable() {
		d.late = d.wanted
		return
	}
	c.ready.Put(d)
	c.wake()
}

// prepare returns the next message of a delivery and the time of its oldest change; nil when the
// client is up to date or the delivery has to wait.
func (c *Conn) prepare(d *delivery) (*payload.Payload, *awaited, time.Time) {
	c.mu.Lock()
	if !d.sendable() {
		c.mu.Unlock()
		return nil, nil, time.Time{}
	}
	newerThan, since, late := d.told, d.since, d.late && !d.again
	if d.again {
		newerThan = math.MinInt64
	}
	d.wanted, d.postponed, d.late, d.since = false, false, false, time.Time{} // a change from here on sets them again
	c.mu.Unlock()

	m, ok := d.source.render(newerThan)
	behind := ok && late && !c.table.opts.Pushes.Current()

	c.mu.Lock()
	if (behind || m.starved) && !d.gone {
		c.hold(d)
	}
	now := time.Now()
	d.holding.starved = m.starved
	d.holding.oversized = m.oversized || d.holding.oversized && !ok
	if !ok || d.gone || !d.again && m.version <= d.told {
		if d.misses == 0 && !d.holding.oversized { // the last push had the change already
			d.lacksSince(d.since)
		}
		d.granted = false
		c.mu.Unlock()
		return nil, nil, time.Time{}
	}
	if !d.admit(m, now) {
		d.wanted, d.late = true, true
		if !since.IsZero() {
			d.since = since
		}
		c.mu.Unlock()
		return nil, nil, time.Time{}
	}
	id, wait := c.dispatch(d, m, now)
	c.mu.Unlock()
	c.table.metrics.countBytes(m)
	return c.encoded(d.source.envelop(id, m), m.deflated), wait, since
}

// admit reports whether a message may go now. If not, the delivery is queued again later. It needs mu.
func (d *delivery) admit(m rendered, now time.Time) bool {
	if d.held {
		return false
	}
	d.waiting = !d.granted && !d.share.Take(m.cost(), d, now)
	d.granted = false
	return !d.waiting
}

// dispatch records that a message goes out. It needs mu.
func (c *Conn) dispatch(d *delivery, m rendered, now time.Time) (id string, wait *awaited) {
	if d.again && d.misses > 0 {
		d.tally.repeated()
	}
	d.id, d.again, d.told = c.newID(), false, max(d.told, m.version)
	d.holding.sent, d.holding.sentEmpty, d.holding.settled = m.list.Revision, m.list.Empty, !now.Before(d.settled)
	d.holding.early, d.redundant = m.early, false
	wait = &awaited{delivery: d}
	c.await(d.id, wait)
	delete(c.later, d)
	if now.Before(d.settled) {
		c.repeat(d, d.settled)
	}
	c.since = now
	return d.id, wait
}
