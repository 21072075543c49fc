// Package memnet is a network in memory, for tests in virtual time: a goroutine that waits on a real
// socket keeps the clock of testing/synctest from advancing. Its errors are those of TCP.
// Each IP address is a host, and the links between hosts can have faults.
// Test runs a test on one. Only NewServer starts goroutines. It is for tests only.
package memnet

import (
	"context"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
)

// backlog is the number of connections that wait for Accept before Dial blocks.
const backlog = 128

// Network connects dialers with listeners by IP address and port. The zero value is ready and safe for
// concurrent use. Several bubbles may share one if they share no address.
type Network struct {
	mu        sync.Mutex
	given     int // ports so far
	listeners ports[listener]
	udp       ports[udpConn]
	open      map[*conn]struct{} // ends of connections
	routes    map[[2]netip.Addr]*route

	origin atomic.Pointer[netip.Addr]
	dialed atomic.Uint32 // connections so far

	observer atomic.Pointer[func(from, to netip.AddrPort, data []byte)]
}

// Observe has f called for each TCP and UDP write, whether or not it arrives. f must not use the network or keep data.
func (n *Network) Observe(f func(from, to netip.AddrPort, data []byte)) { n.observer.Store(&f) }

func (n *Network) written(from, to netip.AddrPort, data []byte) {
	if f := n.observer.Load(); f != nil {
		(*f)(from, to, data)
	}
}

// FreeAddress returns a loopback address that the network has not handed out among the last 45,000.
func (n *Network) FreeAddress() string { return n.next().String() }

func (n *Network) next() netip.AddrPort {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.given++
	return netip.AddrPortFrom(loopback, uint16(firstPort+n.given%(1<<16-firstPort)))
}

// Sockets is the number of listeners, UDP sockets and ends of connections that are open.
func (n *Network) Sockets() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.listeners) + len(n.udp) + len(n.open)
}

// Listen takes an address of the form IP:port, which must be free. An empty host is all loopback
// addresses, and port 0 any port.
func (n *Network) Listen(address string) (net.Listener, error) {
	l := &listener{network: n, waiting: make(chan net.Conn, backlog), closed: make(chan struct{})}
	if err := bind(n, &n.listeners, address, l, &l.at); err != nil {
		return nil, failure("listen", err)
	}
	return l, nil
}

// Dial connects to a listener, or fails with syscall.ECONNREFUSED. It blocks while the backlog is full.
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	return n.DialFrom(ctx, netip.Addr{}, address)
}

// DialFrom is Dial from a host. Without a valid source, the dialer is on the origin, or else on the listener's host.
func (n *Network) DialFrom(ctx context.Context, source netip.Addr, address string) (net.Conn, error) {
	to, err := parse(address)
	if err != nil {
		return nil, failure("dial", err)
	}
	failed := func(err error) error {
		return &net.OpError{Op: "dial", Net: "tcp", Addr: net.TCPAddrFromAddrPort(to), Err: err}
	}
	refused := failed(os.NewSyscallError("connect", syscall.ECONNREFUSED))
	if origin := n.origin.Load(); !source.IsValid() && origin != nil {
		source = *origin
	} else if !source.IsValid() {
		source = to.Addr()
	}
	if err := handshake(ctx, n.route(source, to.Addr()), n.route(to.Addr(), source)); err != nil {
		return nil, failed(err)
	}
	l := find(n, &n.listeners, to)
	if l == nil {
		return nil, refused
	}
	// Servers tell their clients apart by port.
	ours, theirs := n.pair(netip.AddrPortFrom(source, uint16(1+n.dialed.Add(1)%(firstPort-1))), to)
	select {
	case l.waiting <- theirs:
	case <-l.closed:
		err = refused
	case <-ctx.Done():
		err = failed(ctx.Err())
	}
	if err != nil {
		ours.Close()
		theirs.Close()
		return nil, err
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
		unbind(l.network, &l.network.listeners, l.at, l)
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
