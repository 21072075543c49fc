package memnet

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"
)

func TestConn_IsANetConn(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		a, b := pair(netip.AddrPort{}, netip.AddrPort{})
		return a, b, func() { a.Close(); b.Close() }, nil
	})
}

func TestNetwork_FailsAsTCPDoesInVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		want := func(what string, err, want error) {
			t.Helper()
			if !errors.Is(err, want) {
				t.Fatalf("%s: %v, want %v", what, err, want)
			}
		}
		var network Network
		address := network.FreeAddress()
		l, err := network.Listen(address)
		want("listen", err, nil)
		_, err = network.Listen(address)
		want("a second listener", err, syscall.EADDRINUSE)
		c, err := network.Dial(t.Context(), address)
		want("dial", err, nil)

		c.SetReadDeadline(time.Now().Add(time.Hour))
		_, err = c.Read(make([]byte, 1))
		want("an hour of silence", err, os.ErrDeadlineExceeded)
		c.SetReadDeadline(time.Time{})

		l.Close()
		_, err = l.Accept()
		want("accept after Close", err, net.ErrClosed)
		_, err = c.Read(make([]byte, 1))
		want("read of a connection that was never accepted", err, io.EOF)
		_, err = c.Write([]byte{0})
		want("first write to it", err, nil)
		time.Sleep(time.Millisecond)
		_, err = c.Write([]byte{0})
		want("a later write", err, syscall.EPIPE)
		_, err = network.Dial(t.Context(), address)
		want("dial after Close", err, syscall.ECONNREFUSED)
	})
}
