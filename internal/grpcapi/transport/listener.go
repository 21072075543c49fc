package transport

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Listener hands out at most max connections at a time and closes the rest at once. When a node dies, its
// clients come to the others all at once, so they are handed out at a pace, and an overloaded node closes
// those that have waited for 3 s. Accept is called by one goroutine.
type Listener struct {
	net.Listener
	max       int64
	open      atomic.Int64
	refused   atomic.Uint64
	dropped   atomic.Uint64
	admission *admission

	// The kernel's queue does not tell how long a connection has waited, so a receiver empties it.
	arrived     chan struct{} // holds one: the line has grown
	failed      chan error
	receiver    sync.WaitGroup
	start, stop sync.Once
}

// Listen wraps a listener. perSecond is how many connections are let in a second; the pace slows as the load rises.
func Listen(l net.Listener, most int, perSecond float64, load Load) *Listener {
	return &Listener{
		Listener: l, max: int64(most), arrived: make(chan struct{}, 1), failed: make(chan error),
		admission: &admission{load: load, pace: pace{shortest: time.Duration(float64(time.Second) / perSecond)}, stopCh: make(chan struct{})},
	}
}

// Accept waits for a connection that fits and whose turn has come.
func (l *Listener) Accept() (net.Conn, error) {
	l.start.Do(func() { l.receiver.Go(l.receive) })
	for {
		if l.Waiting() > 0 {
			l.wake()
		}
		select {
		case <-l.arrived:
			if l.Waiting() == 0 {
				continue
			}
			if s, err := l.admission.admit(); err != nil {
				return nil, err
			} else if s != nil {
				return s, nil
			}
		case err := <-l.failed:
			return nil, err
		case <-l.admission.stopCh:
			return nil, net.ErrClosed
		}
	}
}

func (l *Listener) wake() {
	select {
	case l.arrived <- struct{}{}:
	default:
	}
}

// receive takes connections from the kernel until Close. After an error it waits for Accept to report that.
func (l *Listener) receive() {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			select {
			case l.failed <- err:
				continue
			case <-l.admission.stopCh:
				return
			}
		}
		if l.open.Add(1) > l.max {
			l.open.Add(-1)
			l.refused.Add(1)
			_ = c.Close() // nothing was written to it
			continue
		}
		l.admission.line.add(&Socket{Conn: c, arrived: time.Now(), open: &l.open, dropped: &l.dropped})
		l.wake()
	}
}

// Close ends Accept, and closes the listener and the connections that wait; those that were handed out stay.
func (l *Listener) Close() error {
	l.stop.Do(func() { close(l.admission.stopCh) })
	l.start.Do(func() {})
	err := l.Listener.Close()
	l.receiver.Wait()
	l.admission.closeWaiting(time.Now())
	return err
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
	arrived time.Time
	open    *atomic.Int64
	once    sync.Once
	err     error
	// secure is set by the handshake when the client chose TLS.
	secure    atomic.Bool
	abandoned atomic.Bool
	reset     atomic.Bool
	dropped   *atomic.Uint64
	tagged    context.Context // see watched
}

// Close closes the connection and frees its slot; it does so once and may be called by
// anybody at any time.
func (s *Socket) Close() error {
	s.once.Do(func() {
		s.open.Add(-1)
		s.err = s.Conn.Close()
	})
	return s.err
}

// Secure tells whether the client chose TLS.
func (s *Socket) Secure() bool { return s.secure.Load() }

// Abandoned tells that gRPC has closed the connection, and the client had not.
func (s *Socket) Abandoned() bool { return s.abandoned.Load() }

// WasReset tells that the connection has ended with a reset, and not with a FIN.
func (s *Socket) WasReset() bool { return s.reset.Load() }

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
