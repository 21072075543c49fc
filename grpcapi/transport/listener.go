package transport

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/quickio"
)

// Listener hands out at most max connections at a time and closes the rest at once, and
// no more than a certain number a second: when a node dies, its clients come to the others
// all at once, and they had better wait in the kernel's queue than be refused. Accept is
// called by one goroutine.
type Listener struct {
	net.Listener
	max     int64
	open    atomic.Int64
	refused atomic.Uint64
	gap     time.Duration // between two connections, on average
	free    time.Time     // when the pace is used up to; Accept's alone
	stopCh  chan struct{}
	stop    sync.Once
	dropped atomic.Uint64
}

// acceptBurst is how many connections come in at once before the pace counts.
const acceptBurst = 512

// Listen wraps a listener. perSecond is how many connections are let in a second.
func Listen(l net.Listener, max int, perSecond float64) *Listener {
	return &Listener{
		Listener: l, max: int64(max), gap: time.Duration(float64(time.Second) / perSecond), stopCh: make(chan struct{}),
	}
}

// Accept waits for a connection that still fits.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		if !l.wait() {
			return nil, net.ErrClosed
		}
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.open.Add(1) <= l.max {
			return &Socket{Conn: quickio.Wrap(c), open: &l.open, dropped: &l.dropped}, nil
		}
		l.open.Add(-1)
		l.refused.Add(1)
		_ = c.Close() // nothing was written to it
	}
}

// wait holds the next connection back until the pace allows it, false when the listener
// is closed meanwhile.
func (l *Listener) wait() bool {
	now := time.Now()
	if burst := now.Add(-acceptBurst * l.gap); l.free.Before(burst) {
		l.free = burst
	}
	l.free = l.free.Add(l.gap)
	if !l.free.After(now) {
		return true
	}
	timer := time.NewTimer(l.free.Sub(now))
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-l.stopCh:
		return false
	}
}

// Close ends Accept and closes the listener; the connections stay.
func (l *Listener) Close() error {
	l.stop.Do(func() { close(l.stopCh) })
	return l.Listener.Close()
}

// Open is how many connections are open, Refused how many were closed for want of room.
func (l *Listener) Open() int64 { return l.open.Load() }

// Refused is how many connections were closed at once because max were open.
func (l *Listener) Refused() uint64 { return l.refused.Load() }

// Dropped is how many connections were closed for sending more than their window allows.
func (l *Listener) Dropped() uint64 { return l.dropped.Load() }

// Socket is an accepted connection. Its RemoteAddr is a *Peer that leads back to it.
type Socket struct {
	net.Conn
	open *atomic.Int64
	once sync.Once
	err  error
	// secure is set by the handshake when the client chose TLS.
	secure  atomic.Bool
	dropped *atomic.Uint64
}

// Close closes the connection and frees its place; it does so once and may be called by
// anybody at any time.
func (s *Socket) Close() error {
	s.once.Do(func() {
		s.open.Add(-1)
		s.err = s.Conn.Close()
	})
	return s.err
}

// Decoded does nothing.
//
// Deprecated: messages are reserved before they are read.
func (*Socket) Decoded(int) {}

// Secure tells whether the client chose TLS.
func (s *Socket) Secure() bool { return s.secure.Load() }

// RemoteAddr is a *Peer.
func (s *Socket) RemoteAddr() net.Addr { return &Peer{s.Conn.RemoteAddr(), s} }

// Peer is a remote address together with its connection.
type Peer struct {
	net.Addr
	Socket *Socket
}

// AddrPort is the address in numbers, an IPv4 address inside IPv6 as the former. It is
// not valid for what is no TCP address.
func (p *Peer) AddrPort() netip.AddrPort {
	tcp, ok := p.Addr.(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	a := tcp.AddrPort()
	return netip.AddrPortFrom(a.Addr().Unmap(), a.Port())
}

// handshakeTimeout bounds TLS and the first frames of a connection.
const handshakeTimeout = 10 * time.Second
