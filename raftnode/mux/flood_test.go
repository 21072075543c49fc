package mux

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// TestMux_FloodOfSilentConnectionsKeepsNoPeerOut: with all places taken by those who say
// nothing, the oldest of them goes when a peer comes.
func TestMux_FloodOfSilentConnectionsKeepsNoPeerOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := open(t, Identity{Node: "a"}, nil)
		began := time.Now()
		for range 2 * maxUnproven {
			c, err := network.Dial(t.Context(), m.address())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
		}
		if _, err := m.Dial(context.Background(), RPC, m.address(), Identity{}); err != nil || time.Since(began) != 0 {
			t.Fatalf("a peer after the flood: %v after %v", err, time.Since(began))
		}
		m.mu.Lock()
		held := m.raw.Len()
		m.mu.Unlock()
		if held > maxUnproven {
			t.Errorf("%d unproven connections are held, the limit is %d", held, maxUnproven)
		}
	})
}

// TestSieve_ManyKeysPassNoMoreLines: strangers with many addresses cannot fill the log.
func TestSieve_ManyKeysPassNoMoreLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSieve(50*time.Millisecond, 10)
		passed := 0
		for i := range 1000 {
			if s.pass(fmt.Sprint(i)) {
				passed++
			}
		}
		if passed != 10 {
			t.Errorf("%d lines passed in one period, want 10", passed)
		}
		time.Sleep(s.period - time.Nanosecond)
		if s.pass("another") {
			t.Error("a line passes before the period is over")
		}
		time.Sleep(time.Nanosecond)
		if !s.pass("another") {
			t.Error("no line passes in the next period")
		}
	})
}

// FuzzProven feeds the accepting side a greeting with a right proof: what a node that
// went mad, or one of another version, may send.
func FuzzProven(f *testing.F) {
	g, err := greeting{kind: Raft, self: Identity{"a", "1", "c"}, target: Identity{Node: "b", Incarnation: "2"}}.encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(g)
	f.Add([]byte{1, 9, 0, 0, 0, 0, 0, 0})
	f.Add([]byte{2, 1})
	f.Add(bytes.Repeat([]byte{0xff}, maxGreeting))
	f.Fuzz(func(t *testing.T, b []byte) {
		near, far := net.Pipe()
		defer near.Close()
		go func() {
			defer far.Close()
			tr := &transcript{secret: secret, seen: []byte("binding")}
			frame := append([]byte{byte(len(b) >> 8), byte(len(b))}, b...)
			tr.seen = append(tr.seen, frame...)
			far.Write(append(frame, tr.proof(sideDial)...))
			io.Copy(io.Discard, far)
		}()
		judged := false
		got, err := acceptHandshake(channel{Conn: near, binding: []byte("binding")}, Credentials{Secret: secret}, func(g greeting) greeting {
			judged = true
			return greeting{kind: g.kind, self: Identity{Node: "b"}}
		})
		if (err == nil) != judged {
			t.Fatalf("judged %v, error %v", judged, err)
		}
		if again, e := got.encode(); err == nil && (e != nil || !bytes.Equal(again, b)) {
			t.Fatalf("%x was taken for %+v", b, got)
		}
	})
}
