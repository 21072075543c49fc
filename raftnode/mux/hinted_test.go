package mux

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/internal/hints"
)

func TestHint_IsVerifiedAndGivenUpForASecondProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, at := new(hints.Table), netip.MustParseAddrPort(open(t, Identity{Node: "b", Incarnation: "1"}, nil).address())
		a := open(t, Identity{Node: "a"}, func(o *Options) { o.Hints = table })
		_, port, _ := net.SplitHostPort(at.String())

		table.Called("c.peers:"+port, hints.Hint{Node: "c", Incarnation: "1", IP: at.Addr()})
		if _, err := a.Dial(context.Background(), RPC, "c.peers:"+port, Identity{}); err == nil {
			t.Error("b was taken for c")
		}

		table.Called("b.peers:"+port, hints.Hint{Node: "b", Incarnation: "1", IP: at.Addr()})
		conn, err := a.Dial(context.Background(), RPC, "b.peers:"+port, Identity{})
		if err != nil {
			t.Fatal(err)
		}
		stays := func() bool {
			conn.SetReadDeadline(time.Now().Add(time.Second))
			_, err := conn.Read(make([]byte, 1))
			return errors.Is(err, os.ErrDeadlineExceeded)
		}
		if !stays() {
			t.Fatal("the connection has ended")
		}
		table.Called("b.peers:"+port, hints.Hint{Node: "b", Incarnation: "1", IP: at.Addr().Next()})
		if stays() {
			t.Error("the connection stays although b also calls from elsewhere")
		}
	})
}
