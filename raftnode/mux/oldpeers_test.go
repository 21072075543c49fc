package mux

import (
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// callAsOld dials as 1.4.0 does without certificates. test/e2e has the real one.
func callAsOld(t *testing.T, address string, secret []byte, self Identity) (net.Conn, error) {
	t.Helper()
	c, err := network.Dial(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	hello, nonce := slices.Concat([]byte(magic), randomBytes(nonceSize)), make([]byte, nonceSize)
	c.Write(hello)
	if _, err := io.ReadFull(c, nonce); err != nil {
		return nil, err
	}
	_, err = dialHandshake(channel{Conn: c, binding: slices.Concat(hello, nonce)}, secret, greeting{kind: RPC, self: self})
	return c, err
}

// listenAsOld accepts as 1.4.0 does without certificates, and counts the callers that have authenticated.
func listenAsOld(t *testing.T, greeted *atomic.Int32) string {
	return listen(t, func(c net.Conn) {
		hello, nonce := make([]byte, len(magic)+nonceSize), randomBytes(nonceSize)
		if _, err := io.ReadFull(c, hello); err != nil || !strings.HasPrefix(string(hello), magic) {
			return
		}
		c.Write(nonce)
		acceptHandshake(channel{Conn: c, binding: slices.Concat(hello, nonce)}, Credentials{Secret: secret}, func(g greeting) greeting {
			greeted.Add(1)
			return greeting{kind: g.kind, self: Identity{Node: "old"}}
		})
		io.Copy(io.Discard, c)
	})
}

func TestOldPeers_PassOnlyWhileAMemberMayBeOld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log tape
		var upgraded atomic.Bool
		var greeted atomic.Int32
		old := listenAsOld(t, &greeted)
		m := open(t, Identity{Node: "new"}, func(o *Options) {
			logTo(&log)(o)
			o.AdmitsOld = func() bool { return !upgraded.Load() }
		})
		dialled, err := m.Dial(t.Context(), RPC, old, Identity{Node: "old"})
		if err != nil {
			t.Fatal(err)
		}
		calling, err := callAsOld(t, m.address(), secret, Identity{Node: "old"})
		if err != nil {
			t.Fatal(err)
		}
		send(t, calling, m, "hello")
		if _, err := callAsOld(t, m.address(), []byte("another-secret-of-the-test"), Identity{Node: "old"}); !errors.Is(err, errSecret) {
			t.Errorf("an old peer with another secret: %v", err)
		}

		upgraded.Store(true)
		time.Sleep(2 * addressLook)
		for _, c := range []net.Conn{dialled, calling} {
			c.SetReadDeadline(time.Now().Add(time.Second))
			if _, err := c.Read(make([]byte, 1)); !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
				t.Errorf("a connection in plain text stays open: %v", err)
			}
		}
		if _, err := m.Dial(t.Context(), RPC, old, Identity{}); !errors.Is(err, errHungUp) || greeted.Load() != 1 {
			t.Errorf("a dial to an old peer: %v, after %d greetings", err, greeted.Load())
		}
		_, err = callAsOld(t, m.address(), secret, Identity{Node: "old"})
		if refusal, is := errors.AsType[*RefusedError](err); !is || refusal.Reason != errOldPeer.Error() {
			t.Errorf("the call of an old peer: %v", err)
		}
		synctest.Wait()
		if !log.has("upgrade that node") {
			t.Errorf("the log does not name the cause:\n%s", log.b.String())
		}
	})
}

func TestOldPeers_BlockingTLSDoesNotYieldPlainText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log, seen tape
		a := open(t, Identity{Node: "the-caller"}, func(o *Options) { o.AdmitsOld = always })
		b := open(t, Identity{Node: "b"}, func(o *Options) {
			logTo(&log)(o)
			o.AdmitsOld = always
		})
		address := relay(t, b, &seen, func(near, far net.Conn) (net.Conn, net.Conn) {
			begun, isTLS, err := tlsconf.Sniff(near)
			if err != nil || isTLS {
				return nil, nil
			}
			return begun, far
		})
		if _, err := a.Dial(t.Context(), RPC, address, Identity{}); !errors.Is(err, errHungUp) {
			t.Errorf("error %v", err)
		}
		synctest.Wait()
		if !seen.has(magic) || seen.has("the-caller") || !log.has("may block TLS") {
			t.Errorf("the relay has seen %q, and the log is:\n%s", seen.b.String(), log.b.String())
		}
	})
}

// notices refuses everybody, as a recovered cluster does with the members of the one that it replaces.
type notices struct{ Referee }

func (notices) Refusal(Identity) error { return errors.New("replaced") }

func TestOldPeers_StillHearOfARecovery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := open(t, Identity{Node: "new"}, func(o *Options) { o.Referee = notices{} })
		_, err := callAsOld(t, m.address(), secret, Identity{Node: "old"})
		if refusal, is := errors.AsType[*RefusedError](err); !is || refusal.Reason != "replaced" {
			t.Errorf("error %v", err)
		}
	})
}

func TestOldPeers_ReplayedHandshakeFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said tape
		m := open(t, Identity{Node: "new"}, func(o *Options) { o.AdmitsOld = always })
		address := relay(t, m, new(tape), func(near, far net.Conn) (net.Conn, net.Conn) {
			return scripted{Conn: near, input: io.TeeReader(near, &said), output: near}, far
		})
		if _, err := callAsOld(t, address, secret, Identity{Node: "old"}); err != nil {
			t.Fatal(err)
		}
		again, err := network.Dial(t.Context(), m.address())
		if err != nil {
			t.Fatal(err)
		}
		defer again.Close()
		again.Write(said.b.Bytes())
		if response, _ := io.ReadAll(again); len(response) != nonceSize {
			t.Errorf("the response has %d bytes, more than a nonce", len(response))
		}
	})
}
