package transport

import (
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

var returningAddr, startingAddr = netip.MustParseAddr("127.0.0.2"), netip.MustParseAddr("127.0.0.3")

// overloaded is a node whose only publishers are at returningAddr.
type overloaded struct{ fixedDelay }

func (overloaded) Publishers() map[netip.Addr]bool { return map[netip.Addr]bool{returningAddr: true} }

// arrivals is a listener of connections that have any address.
type arrivals struct {
	net.Listener
	conns chan net.Conn
}

type connFrom struct {
	net.Conn
	addr netip.AddrPort
}

func (c connFrom) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.addr) }
func (connFrom) Close() error           { return nil }

func (a arrivals) Accept() (net.Conn, error) {
	if c, open := <-a.conns; open {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (a arrivals) Close() error {
	close(a.conns)
	return nil
}

// connect adds connections whose ports count from 1.
func (a arrivals) connect(from netip.Addr, count int) {
	for i := range count {
		a.conns <- connFrom{addr: netip.AddrPortFrom(from, uint16(1+i))}
	}
	synctest.Wait()
}

// inStorm returns a node at which 1,000 publishers wait, and a function that admits one connection.
func inStorm(t *testing.T) (arrivals, func() netip.AddrPort) {
	network := arrivals{conns: make(chan net.Conn, 1000)}
	l := Listen(network, 5000, 2000, overloaded{fixedDelay(time.Second)})
	t.Cleanup(func() { _ = l.Close() })
	next := func() netip.AddrPort {
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		return c.RemoteAddr().(*Peer).AddrPort()
	}
	network.connect(returningAddr, 1000)
	next()
	synctest.Wait()
	return network, next
}

func TestStorm_AStartGoesBeforeEarlierAndLaterReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, next := inStorm(t)
		network.connect(startingAddr, 1)
		network.connect(returningAddr, 1000)
		if got := next(); got.Addr() != startingAddr {
			t.Errorf("admitted %s", got)
		}
	})
}

func TestStorm_ManyStartsLeaveEveryFourthTurnAndTheNewestGoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, next := inStorm(t)
		network.connect(startingAddr, 500)
		network.connect(returningAddr, 50)
		for i := range uint16(20) {
			start, _, _, back := next(), next(), next(), next()
			if start != netip.AddrPortFrom(startingAddr, 500-3*i) || back != netip.AddrPortFrom(returningAddr, 50-i) {
				t.Fatalf("round %d begins with %s and ends with %s", i, start, back)
			}
		}
	})
}
