package memnet

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"time"
)

// window is the number of unread bytes at which a write blocks. With none, as in net.Pipe, two sides
// that write at the same time would wait for each other.
const window = 256 << 10

// stream is one direction of a connection.
type stream struct {
	mu             *sync.Mutex // shared with back
	changed        sync.Cond
	unread         bytes.Buffer
	reader, writer end
	lost           time.Time // of the first write after the reader closed

	route   *route
	transit transit
	back    *stream // the other direction
	// ended tells the reader that the writer has closed, and abandoned the writer that the reader has.
	ended, abandoned bool
	broken           bool // by a link that resets
}

// end is the reading or the writing side of a stream.
type end struct {
	closed   bool
	deadline time.Time
	wake     *time.Timer
}

// err is why calls on this side fail.
func (e *end) err() error {
	switch {
	case e.closed:
		return net.ErrClosed
	case !e.deadline.IsZero() && !time.Now().Before(e.deadline):
		return os.ErrDeadlineExceeded
	}
	return nil
}

func newStream(mu *sync.Mutex, r *route) *stream {
	s := &stream{mu: mu, route: r}
	s.changed.L = mu
	return s
}

// reset reports whether a writer has learnt that the reader closed. In TCP that takes a write and a round
// trip, so a client still reads why a server hung up on it.
func (s *stream) reset() bool {
	now := time.Now()
	if s.lost.IsZero() {
		s.lost = now
	}
	return now.After(s.lost) || s.unread.Len() >= window
}

// change calls f under the lock and wakes all who wait.
func (s *stream) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	s.changed.Broadcast()
}

func (s *stream) setDeadline(e *end, t time.Time) {
	s.change(func() {
		if e.wake != nil {
			e.wake.Stop()
		}
		if e.deadline = t; !t.IsZero() && !e.closed {
			e.wake = time.AfterFunc(time.Until(t), func() { s.change(func() {}) })
		}
	})
}

func (s *stream) close(e *end) {
	s.change(func() { e.closed = true })
	s.setDeadline(e, time.Time{})
}

type conn struct {
	network       *Network
	in, out       *stream
	local, remote netip.AddrPort
	once          sync.Once
}

// pair makes the ends of a connection, which are open until they are closed.
func (n *Network) pair(a, b netip.AddrPort) (net.Conn, net.Conn) {
	mu := new(sync.Mutex)
	there, back := newStream(mu, n.route(a.Addr(), b.Addr())), newStream(mu, n.route(b.Addr(), a.Addr()))
	there.back, back.back = back, there
	ours, theirs := &conn{network: n, in: back, out: there, local: a, remote: b}, &conn{network: n, in: there, out: back, local: b, remote: a}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.open == nil {
		n.open = map[*conn]struct{}{}
	}
	n.open[ours], n.open[theirs] = struct{}{}, struct{}{}
	return ours, theirs
}

func (c *conn) Read(b []byte) (int, error) {
	s := c.in
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; ; s.changed.Wait() {
		switch err := s.reader.err(); {
		case err != nil:
			return 0, failure("read", err)
		case s.broken:
			return 0, failure("read", syscall.ECONNRESET)
		case s.unread.Len() > 0 || len(b) == 0:
			if s.route.get().OneByOne {
				b = b[:min(1, len(b))]
			}
			s.changed.Broadcast()
			return s.unread.Read(b)
		case s.ended:
			return 0, io.EOF
		}
	}
}

// Write adds all of b at once, so concurrent writes do not mix.
func (c *conn) Write(b []byte) (int, error) {
	s := c.out
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; ; s.changed.Wait() {
		switch err := s.writer.err(); {
		case err != nil:
			return 0, failure("write", err)
		case s.broken || s.abandoned && s.reset():
			return 0, failure("write", syscall.EPIPE)
		case len(b) == 0:
			return 0, nil
		case s.unread.Len()+s.transit.bytes < window:
			c.network.written(c.local, c.remote, b)
			s.send(b)
			return len(b), nil
		}
	}
}

func (c *conn) Close() error {
	c.once.Do(func() {
		c.network.mu.Lock()
		delete(c.network.open, c)
		c.network.mu.Unlock()
		c.in.close(&c.in.reader)
		c.out.close(&c.out.writer)
		c.out.change(c.out.end)
	})
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

func (c *conn) SetDeadline(t time.Time) error {
	c.in.setDeadline(&c.in.reader, t)
	return c.SetWriteDeadline(t)
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.setDeadline(&c.in.reader, t)
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.setDeadline(&c.out.writer, t)
	return nil
}
