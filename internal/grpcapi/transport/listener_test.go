package transport

import (
	"net"
	"testing"
)

func TestPeer_LeadsBackToItsConnection(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := Listen(inner, 10, 1000, fixedDelay(0))
	defer l.Close()
	c, err := net.Dial("tcp", inner.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	peer := accepted.RemoteAddr().(*Peer)
	if peer.AddrPort().String() != c.LocalAddr().String() || l.Open() != 1 {
		t.Errorf("%s, %d open", peer.AddrPort(), l.Open())
	}
	if err := peer.Socket.Close(); err != nil {
		t.Error(err)
	}
	_ = accepted.Close()
	if l.Open() != 0 {
		t.Errorf("%d open", l.Open())
	}
}
