package conn

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// noticeTries is how often a notice is sent without an acknowledgement. By default that takes over five
// minutes, in which every SDK compares all its keys anyway. The Go SDK never acknowledges a key that
// it has stopped listening to, and does not tell the server that it has.
const noticeTries = 14

// Notice is a message without a state: it sends the client to read something. Values are comparable,
// and equal ones merge while they wait. Methods are called without a lock held.
type Notice interface {
	// Message makes the push.
	Message(id string) *payload.Payload
	// Cost is what the push budget is charged, in bytes. It includes the read that follows.
	Cost() int
}

// notice is the delivery of a Notice. It exists until the client has acknowledged its last message.
type notice struct {
	delivery
	Notice
	raised int64 // how often Notify was called
}

// render implements source.
func (n *notice) render(newerThan int64) (m rendered, ok bool) {
	n.conn.mu.Lock()
	version := n.raised
	n.conn.mu.Unlock()
	return rendered{version: version, followUp: n.Cost()}, version > newerThan
}

// envelop implements source.
func (n *notice) envelop(id string, _ rendered) *payload.Payload { return n.Message(id) }

// Notify has a notice sent, and repeated until it is acknowledged. Notices of one topic draw on one
// share of the push budget.
func (c *Conn) Notify(what Notice, topic any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return
	}
	n := c.notices[what]
	if n == nil {
		if c.notices == nil {
			c.notices = make(map[Notice]*notice)
		}
		n = &notice{Notice: what}
		c.begin(&n.delivery, n, topic)
		n.tally, c.notices[what] = &c.table.metrics.notices, n
	}
	n.raised++
	c.changed(&n.delivery, time.Time{})
}

// Withdraw stops sending a notice.
func (c *Conn) Withdraw(what Notice) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := c.notices[what]; n != nil {
		c.drop(n)
	}
}

// retire ends the delivery of a notice that has nothing more to send after a response or a timeout.
// It needs mu.
func (c *Conn) retire(d *delivery) {
	if n, is := d.source.(*notice); is && d.told == n.raised && (d.misses == 0 || d.misses >= noticeTries) {
		c.drop(n)
	}
}

// drop needs mu.
func (c *Conn) drop(n *notice) {
	c.end(&n.delivery)
	if delete(c.notices, n.Notice); len(c.notices) == 0 {
		c.notices = nil
	}
}
