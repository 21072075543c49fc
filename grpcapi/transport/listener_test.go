package transport

import (
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestListener_MoreThanThePaceWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Listen(nil, 1, 1000)
		for range acceptBurst {
			if !l.wait() {
				t.Fatal("closed")
			}
		}
		begun := time.Now()
		for range 50 {
			l.wait()
		}
		if took := time.Since(begun); took < 30*time.Millisecond {
			t.Errorf("50 over the burst came in within %s at 1000 a second", took)
		}
	})
}

func TestListener_CloseEndsAWait(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := Listen(inner, 1, 0.001)
	l.free = time.Now().Add(time.Hour)
	ended := make(chan error, 1)
	go func() {
		_, err := l.Accept()
		ended <- err
	}()
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	select {
	case err := <-ended:
		if err == nil {
			t.Error("a connection came")
		}
	case <-time.After(10 * time.Second):
		t.Fatal("Accept goes on")
	}
	_ = l.Close()
}

func TestPeer_LeadsBackToItsConnection(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := Listen(inner, 10, 1000)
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
