package memnet

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// window is the number of unread bytes at which a write blocks. With none, as in net.Pipe, two sides
// that write at the same time would wait for each other.
const window = 256 << 10

// stream is one direction of a connection.
type stream struct {
	mu             sync.Mutex
	changed        sync.Cond
	unread         bytes.Buffer
	reader, writer end
	lost           time.Time // of the first write after the reader closed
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

func newStream() *stream {
	s := &stream{}
	s.changed.L = &s.mu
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
	in, out       *stream
	local, remote netip.AddrPort
	uncount       func()
}

// pair makes the ends of a connection, which count in open until they are closed.
func pair(a, b netip.AddrPort, open *atomic.Int64) (net.Conn, net.Conn) {
	there, back := newStream(), newStream()
	open.Add(2)
	uncount := func() { open.Add(-1) }
	return &conn{back, there, a, b, sync.OnceFunc(uncount)}, &conn{there, back, b, a, sync.OnceFunc(uncount)}
}

func (c *conn) Read(b []byte) (int, error) {
	s := c.in
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; ; s.changed.Wait() {
		switch err := s.reader.err(); {
		case err != nil:
			return 0, failure("read", err)
		case s.unread.Len() > 0 || len(b) == 0:
			s.changed.Broadcast()
			return s.unread.Read(b)
		case s.writer.closed:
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
		case s.reader.closed && s.reset():
			return 0, failure("write", syscall.EPIPE)
		case s.unread.Len() < window:
			s.changed.Broadcast()
			return s.unread.Write(b)
		}
	}
}

func (c *conn) Close() error {
	c.uncount()
	c.in.close(&c.in.reader)
	c.out.close(&c.out.writer)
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
