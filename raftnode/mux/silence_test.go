package mux

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// elsewhere is a connection that claims to come from an address.
type elsewhere struct {
	net.Conn
	from string
}

func (e elsewhere) LocalAddr() net.Addr { return Addr(e.from) }

// TestMux_ConnectionsFromALostAddressAreClosed: a leader whose address changed under it
// went on waiting for answers to the old one; writes paused for 5.5 s.
func TestMux_ConnectionsFromALostAddressAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := open(t, Identity{Node: "a"}, nil), open(t, Identity{Node: "b"}, nil)
		has := []string{"192.0.2.1/24", "2001:db8::1/64"}
		a.opts.Addresses = func() (all []net.Addr, err error) {
			for _, h := range has {
				all = append(all, Addr(h))
			}
			return all, nil
		}
		var dialled []*Conn
		for _, from := range []string{"192.0.2.1:40", "192.0.2.7:40", "[2001:db8::1]:40", "[2001:db8::7]:40", "127.0.0.1:40"} {
			a.opts.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				c, err := network.Dial(ctx, address)
				return elsewhere{c, from}, err
			}
			c, err := a.Dial(context.Background(), Raft, b.address(), Identity{})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			dialled = append(dialled, c)
		}
		a.closeLost()
		for i, lost := range []bool{false, true, false, true, false} {
			dialled[i].SetReadDeadline(time.Now().Add(10 * time.Millisecond))
			_, err := dialled[i].Read(make([]byte, 1))
			timeout, is := err.(net.Error)
			if closed := !(is && timeout.Timeout()); closed != lost {
				t.Errorf("connection from %s: closed %v (%v), its address is gone: %v", dialled[i].LocalAddr(), closed, err, lost)
			}
		}
	})
}
