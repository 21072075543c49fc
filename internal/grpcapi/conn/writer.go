package conn

import (
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// maxControl bounds the messages about the connection itself, and those of fuzzy watches,
// that wait to be sent.
const maxControl = 256

// control is a message that is no list. done, if not nil, hears whether it was acknowledged.
type control struct {
	build func(id string) *payload.Payload
	done  func(acked bool)
}

// awaited is a message whose acknowledgement is awaited.
type awaited struct {
	sent     time.Time // zero while it is being sent
	delivery *delivery // nil for a control message
	done     func(acked bool)
}

// Send has a message sent after those that wait; build makes it, with an id that is unique
// on the connection. done, if not nil, is called once, without a lock held: with true when
// the client acknowledged it, with false when it refused, was silent, or is gone. False
// when the connection has ended or too many messages wait: done is not called then.
func (c *Conn) Send(build func(id string) *payload.Payload, done func(acked bool)) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended || len(c.control) >= maxControl {
		return false
	}
	c.control = append(c.control, control{build, done})
	c.wake()
	return true
}

// wake starts the writer unless it runs or there is no stream to write to. It needs mu.
func (c *Conn) wake() {
	if c.writing || c.ended || c.stream == nil || c.doomed == NotSetUp {
		return
	}
	c.writing = true
	c.writer.Add(1)
	go c.write()
}

// write sends what waits and ends when nothing does.
func (c *Conn) write() {
	defer c.writer.Done()
	for {
		p, wait, since, more := c.next()
		if !more {
			return
		}
		if p == nil {
			c.pushing.Release()
			continue
		}
		if err := c.send(p); err != nil {
			c.mu.Lock()
			c.writing = false
			c.mu.Unlock()
			c.Close(ClientGone)
			return
		}
		c.sent(wait, since)
	}
}

// send hands a message to the stream, with the memory that holds it.
func (c *Conn) send(p *payload.Payload) error {
	defer c.pushing.Release()
	if s, lends := c.stream.(*wire.Stream); lends && (c.pushing.Bytes() > 0 || c.pushing.Shares()) {
		return s.SendLent(p, &c.pushing)
	}
	return c.stream.Send(p)
}

// next is the next message, nil when what waited needs none; more is false when nothing
// waits, and the writer has ended then.
func (c *Conn) next() (p *payload.Payload, wait *awaited, since time.Time, more bool) {
	c.mu.Lock()
	if c.ended || len(c.control) == 0 && c.ready.Len() == 0 {
		c.writing = false
		c.mu.Unlock()
		return nil, nil, time.Time{}, false
	}
	if len(c.control) > 0 {
		first := c.control[0]
		c.control = c.control[1:]
		id := c.newID()
		if first.done != nil {
			wait = &awaited{done: first.done}
			c.await(id, wait)
		}
		c.since = time.Now()
		c.mu.Unlock()
		return c.encoded(first.build(id), nil), wait, time.Time{}, true
	}
	d, _, _ := c.ready.Pop()
	c.mu.Unlock()
	p, wait, since = c.prepare(d)
	return p, wait, since, true
}

// encoded is a message as the stream takes it. deflated is its shared part compressed, or nil.
func (c *Conn) encoded(p *payload.Payload, deflated []byte) *payload.Payload {
	if c.gzip {
		return p.Gzipped(deflated)
	}
	return p
}

// newID needs mu.
func (c *Conn) newID() string {
	c.lastID++
	return strconv.FormatUint(c.lastID, 10)
}

// await needs mu.
func (c *Conn) await(id string, a *awaited) {
	if c.acks == nil {
		c.acks = make(map[string]*awaited)
	}
	c.acks[id] = a
	c.table.watch(c)
}

// sent notes that a message was handed to the transport.
func (c *Conn) sent(wait *awaited, since time.Time) {
	now := time.Now()
	c.mu.Lock()
	c.since = time.Time{}
	if wait != nil {
		wait.sent = now
	}
	c.mu.Unlock()
	if wait != nil && wait.delivery != nil {
		wait.delivery.tally.pushed(since, now)
	}
}
