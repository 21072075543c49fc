// Package memnet is a network in memory, for tests in virtual time: a goroutine that waits on a real
// socket keeps the clock of testing/synctest from advancing. Its errors are those of TCP.
// It starts no goroutines, and is for tests only.
package memnet

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"syscall"
)

// backlog is the number of connections that wait for Accept before Dial blocks.
const backlog = 128

// Network connects dialers with listeners by IP address and port. The zero value is ready and safe for
// concurrent use. Several bubbles may share one if they share no address.
type Network struct {
	mu        sync.Mutex
	port      uint16
	listeners map[netip.AddrPort]*listener
}

// FreeAddress returns a loopback address that the network has not handed out among the last 65,535.
func (n *Network) FreeAddress() string { return n.next().String() }

func (n *Network) next() netip.AddrPort {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.port = max(n.port+1, 1)
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), n.port)
}

// Listen takes an address of the form IP:port, which must be free.
func (n *Network) Listen(address string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, failure("listen", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners[at] != nil {
		return nil, failure("listen", syscall.EADDRINUSE)
	}
	if n.listeners == nil {
		n.listeners = make(map[netip.AddrPort]*listener)
	}
	l := &listener{network: n, at: at, waiting: make(chan net.Conn, backlog), closed: make(chan struct{})}
	n.listeners[at] = l
	return l, nil
}

// Dial connects to a listener, or fails with syscall.ECONNREFUSED. It blocks while the backlog is full.
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, failure("dial", err)
	}
	n.mu.Lock()
	l := n.listeners[to]
	n.mu.Unlock()
	if l == nil {
		return nil, failure("dial", syscall.ECONNREFUSED)
	}
	ours, theirs := pair(netip.AddrPortFrom(to.Addr(), 0), to)
	select {
	case l.waiting <- theirs:
	case <-l.closed:
		return nil, failure("dial", syscall.ECONNREFUSED)
	case <-ctx.Done():
		return nil, failure("dial", ctx.Err())
	}
	select {
	case <-l.closed: // Close may have emptied the backlog before this connection was in it
		l.dropWaiting()
	default:
	}
	return ours, nil
}

func failure(op string, err error) error { return &net.OpError{Op: op, Net: "tcp", Err: err} }

type listener struct {
	network *Network
	at      netip.AddrPort
	waiting chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.waiting:
		return c, nil
	case <-l.closed:
		return nil, failure("accept", net.ErrClosed)
	}
}

func (l *listener) Close() error {
	l.once.Do(func() {
		l.network.mu.Lock()
		delete(l.network.listeners, l.at)
		l.network.mu.Unlock()
		close(l.closed)
		l.dropWaiting()
	})
	return nil
}

func (l *listener) dropWaiting() {
	for {
		select {
		case c := <-l.waiting:
			c.Close()
		default:
			return
		}
	}
}
