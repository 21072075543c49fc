package push

import (
	"net/netip"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Java 1.x keeps the list that it handles last. If the network delays a push past the next one, that is the older list.
func TestPusher_PushesAgainAfterAnOlderPushHasArrivedLast(t *testing.T) {
	for name, reordered := range map[string]bool{"in order": false, "reordered": true} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				w, orders := newWorld(t, nil), key("orders")
				conn, err := sockets.ListenPacket("udp", "127.0.0.1:900")
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				w.pusher.Subscribe(notify.Subscriber{Service: orders, Addr: netip.MustParseAddrPort("127.0.0.1:900")}, nil)
				time.Sleep(time.Second)
				w.put(orders, "10.0.0.1", 1)
				first := receivePush(t, conn)
				w.put(orders, "10.0.0.1", 2)
				second := receivePush(t, conn)
				if reordered {
					first, second = second, first
				}
				first()
				time.Sleep(30 * time.Millisecond)
				second()

				_ = conn.SetReadDeadline(time.Now().Add(time.Second))
				if reordered {
					receivePush(t, conn)()
					_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
				}
				if size, _, err := conn.ReadFrom(make([]byte, 65536)); err == nil {
					t.Errorf("a needless push of %d bytes followed", size)
				}
			})
		})
	}
}
