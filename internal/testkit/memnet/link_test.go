package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

var here, there = netip.MustParseAddr("127.0.0.2"), netip.MustParseAddr("127.0.0.3")

const service = "127.0.0.3:80"

// connected runs f with both ends of a connection from here to there.
func connected(t *testing.T, f func(t *testing.T, n *Network, near, far net.Conn)) {
	synctest.Test(t, func(t *testing.T) {
		n := new(Network)
		l, err := n.Listen(service)
		if err != nil {
			t.Fatal(err)
		}
		near, err := n.DialFrom(t.Context(), here, service)
		if err != nil {
			t.Fatal(err)
		}
		far, _ := l.Accept()
		f(t, n, near, far)
	})
}

// reads checks what arrives within a time, and what ends the reading.
func reads(t *testing.T, c net.Conn, within time.Duration, want string, end error) {
	t.Helper()
	c.SetReadDeadline(time.Now().Add(within))
	if got, err := io.ReadAll(c); string(got) != want || !errors.Is(err, end) {
		t.Errorf("read %q and %v, want %q and %v", got, err, want, end)
	}
}

func TestLink_DelaysOneDirectionAndKeepsTheOrder(t *testing.T) {
	connected(t, func(t *testing.T, n *Network, near, far net.Conn) {
		n.SetLink(here, there, Link{Delay: time.Second, Jitter: time.Second})
		for _, b := range []byte("in order") {
			near.Write([]byte{b})
		}
		far.Write([]byte("back"))
		reads(t, near, time.Millisecond, "back", os.ErrDeadlineExceeded)
		near.Close()
		reads(t, far, 900*time.Millisecond, "", os.ErrDeadlineExceeded)
		reads(t, far, 2*time.Second, "in order", nil)
	})
}

func TestLink_DroppedBytesArriveLaterUnlessTheirWriterHasClosed(t *testing.T) {
	connected(t, func(t *testing.T, n *Network, near, far net.Conn) {
		n.SetLink(here, there, Link{Drop: true})
		near.Write([]byte("late"))
		reads(t, far, time.Minute, "", os.ErrDeadlineExceeded)
		n.SetLink(here, there, Link{})
		reads(t, far, time.Second, "late", os.ErrDeadlineExceeded)

		n.SetLink(here, there, Link{Drop: true})
		near.Write([]byte("lost"))
		near.Close()
		reads(t, far, time.Minute, "", os.ErrDeadlineExceeded) // not even the end arrives
		n.SetLink(here, there, Link{})
		reads(t, far, time.Second, "", nil)
	})
}

func TestLink_AHandshakeNeedsBothDirections(t *testing.T) {
	connected(t, func(t *testing.T, n *Network, near, _ net.Conn) {
		n.SetLink(there, here, Link{Drop: true})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := n.DialFrom(ctx, here, service); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial without responses: %v", err)
		}
		n.SetLink(there, here, Link{Reset: true})
		if _, err := n.DialFrom(t.Context(), here, service); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial over a link that resets: %v", err)
		}
		reads(t, near, time.Second, "", syscall.ECONNRESET)
	})
}

func TestCloseAll_FreesTheAddressesOfOneHost(t *testing.T) {
	connected(t, func(t *testing.T, n *Network, near, far net.Conn) {
		far.Write([]byte("last words"))
		n.CloseAll(func(local netip.AddrPort) bool { return local.Addr() == there })
		reads(t, near, time.Second, "last words", nil)
		if _, err := n.Listen(service); err != nil || n.Sockets() != 2 {
			t.Errorf("listen again: %v, with %d sockets", err, n.Sockets())
		}
	})
}
