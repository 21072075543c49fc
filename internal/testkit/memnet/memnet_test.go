package memnet

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

func TestConn_IsANetConn(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		a, b := new(Network).pair(netip.AddrPort{}, netip.AddrPort{})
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

func TestTest_EachBubbleHasItsOwnNetwork(t *testing.T) {
	if sockets.Substitute() != nil {
		t.Error("a network outside of a bubble")
	}
	synctest.Test(t, func(t *testing.T) {
		if sockets.Substitute() != nil {
			t.Error("a network in a bubble that asked for none")
		}
	})
	for range 2 { // the first leaves its listener open
		Test(t, func(t *testing.T) {
			l, err := sockets.Listen("tcp", ":8848")
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				if c, err := sockets.Dial(t.Context(), "tcp", "localhost:8848"); err == nil {
					c.Close()
				}
			}()
			c, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if open := Current().Sockets(); open != 2 {
				t.Errorf("%d sockets, want the listener and one end of the connection", open)
			}
			c.Close()
		})
	}
}

func TestUDP_KeepsDatagramsApartAndNamesTheSender(t *testing.T) {
	Test(t, func(t *testing.T) {
		a, _ := Current().ListenUDP(":0")
		b, _ := Current().ListenUDP("127.0.0.1:0")
		for _, text := range []string{"one", "two"} {
			a.WriteToUDPAddrPort([]byte(text), b.LocalAddr().(*net.UDPAddr).AddrPort())
		}
		buffer := make([]byte, 10)
		n, from, err := b.ReadFromUDPAddrPort(buffer)
		if err != nil || string(buffer[:n]) != "one" {
			t.Fatalf("%q, %v", buffer[:n], err)
		}
		b.WriteToUDPAddrPort([]byte("ack"), from)
		if n, _, err = a.ReadFromUDPAddrPort(buffer); err != nil || string(buffer[:n]) != "ack" {
			t.Fatalf("%q, %v", buffer[:n], err)
		}
		if _, err = b.WriteToUDPAddrPort(make([]byte, maxDatagram+1), from); !errors.Is(err, syscall.EMSGSIZE) {
			t.Errorf("too large a datagram: %v", err)
		}
		a.SetReadDeadline(time.Now().Add(time.Hour))
		if _, _, err = a.ReadFromUDPAddrPort(buffer); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("an hour of silence: %v", err)
		}
		b.Close()
		if _, _, err = b.ReadFromUDPAddrPort(buffer); !errors.Is(err, net.ErrClosed) {
			t.Errorf("read after Close: %v", err)
		}
	})
}

// Without Test's precaution this crashes the race detector.
func TestTest_TimersThatAreDueAtOnceSpareTheRaceDetector(t *testing.T) {
	Test(t, func(t *testing.T) {
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				for range 20_000 {
					<-time.After(0)
				}
			})
		}
		all.Wait()
	})
}
