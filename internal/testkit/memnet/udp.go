package memnet

import (
	"bytes"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// maxDatagram is the most that UDP carries over IPv4.
	maxDatagram = 65507
	// maxQueued is the number of unread datagrams beyond which a socket drops new ones.
	maxQueued = 1024
)

type datagram struct {
	from netip.AddrPort
	data []byte
}

// udpConn uses the lock and the ends of a stream, and a queue instead of its bytes.
type udpConn struct {
	network *Network
	at      netip.AddrPort
	state   *stream
	queue   []datagram
}

// ListenUDP takes an address as Listen does. Datagrams for nobody are dropped, and only a link can change their order.
func (n *Network) ListenUDP(address string) (sockets.UDPConn, error) {
	c := &udpConn{network: n, state: newStream(new(sync.Mutex), nil)}
	if err := bind(n, &n.udp, address, c, &c.at); err != nil {
		return nil, udpFailure("listen", err)
	}
	return c, nil
}

func udpFailure(op string, err error) error { return &net.OpError{Op: op, Net: "udp", Err: err} }

func (c *udpConn) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	s := c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; ; s.changed.Wait() {
		if err := s.reader.err(); err != nil {
			return 0, netip.AddrPort{}, udpFailure("read", err)
		}
		if len(c.queue) > 0 {
			d := c.queue[0]
			c.queue = c.queue[1:]
			return copy(b, d.data), d.from, nil
		}
	}
}

func (c *udpConn) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	c.state.mu.Lock()
	closed := c.state.reader.closed
	c.state.mu.Unlock()
	switch {
	case closed:
		return 0, udpFailure("write", net.ErrClosed)
	case len(b) > maxDatagram:
		return 0, udpFailure("write", syscall.EMSGSIZE)
	}
	d := datagram{c.at, bytes.Clone(b)}
	if c.at.Addr().IsUnspecified() {
		d.from = netip.AddrPortFrom(loopback, c.at.Port())
	}
	c.network.written(d.from, to, b)
	switch l := c.network.route(d.from.Addr(), to.Addr()).get(); {
	case l == Link{}:
		c.network.receive(d, to)
	case !l.Drop && !l.Reset:
		time.AfterFunc(l.travel(), func() { c.network.receive(d, to) })
	}
	return len(b), nil
}

func (n *Network) receive(d datagram, to netip.AddrPort) {
	if peer := find(n, &n.udp, to); peer != nil {
		peer.state.change(func() {
			if len(peer.queue) < maxQueued {
				peer.queue = append(peer.queue, d)
			}
		})
	}
}

func (c *udpConn) ReadFrom(b []byte) (int, net.Addr, error) {
	n, from, err := c.ReadFromUDPAddrPort(b)
	return n, net.UDPAddrFromAddrPort(from), err
}

func (c *udpConn) WriteTo(b []byte, to net.Addr) (int, error) {
	return c.WriteToUDPAddrPort(b, to.(*net.UDPAddr).AddrPort())
}

func (c *udpConn) Close() error {
	unbind(c.network, &c.network.udp, c.at, c)
	c.state.close(&c.state.reader)
	return nil
}

func (c *udpConn) LocalAddr() net.Addr { return net.UDPAddrFromAddrPort(c.at) }

func (c *udpConn) SetReadDeadline(t time.Time) error {
	c.state.setDeadline(&c.state.reader, t)
	return nil
}

func (c *udpConn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetWriteDeadline does nothing, since a write never blocks.
func (c *udpConn) SetWriteDeadline(time.Time) error { return nil }
func (c *udpConn) SetReadBuffer(int) error          { return nil }
func (c *udpConn) SetWriteBuffer(int) error         { return nil }
