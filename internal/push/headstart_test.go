package push

import (
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func receivePush(t *testing.T, conn net.PacketConn) (acknowledge func()) {
	t.Helper()
	packet := make([]byte, 65536)
	size, from, err := conn.ReadFrom(packet)
	var push struct{ LastRefTime int64 }
	if err != nil || json.Unmarshal(packet[:size], &push) != nil {
		t.Fatalf("%v: %s", err, packet[:size])
	}
	return func() {
		_, _ = conn.WriteTo(fmt.Appendf(nil, `{"type":"push-ack","lastRefTime":"%d"}`, push.LastRefTime), from)
	}
}

func TestPusher_HeadStartDelaysNoOtherSubscriber(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w, orders := newWorld(t, nil), key("orders")
		query := func(port uint16) {
			addr := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port)
			w.pusher.Subscribe(notify.Subscriber{Service: orders, Addr: addr}, w.Service(orders))
		}
		conn, err := sockets.ListenPacket("udp", "127.0.0.1:900")
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		query(900)
		time.Sleep(time.Second)
		for i := range uint16(100) {
			query(1000 + i)
			time.Sleep(45 * time.Millisecond)
			changed := time.Now()
			if i%2 == 0 { // a short list is not compressed
				w.put(orders, "10.0.0.1", 1)
			} else {
				w.remove(orders, "10.0.0.1", 1)
			}
			acknowledge := receivePush(t, conn)
			if took := time.Since(changed); took > 0 {
				t.Fatalf("change %d came after %v", i, took)
			}
			acknowledge()
			synctest.Wait()
		}
	})
}

func TestPusher_HeadStartEndsWithRun(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var w *world
		start, orders := time.Now(), key("orders")
		t.Cleanup(func() { // after the world's, which ends Run
			if took := time.Since(start); took >= responseHeadStart {
				t.Errorf("Run ended after %v", took)
			}
			time.Sleep(2 * responseHeadStart)
			if n := w.pusher.schedule.Depth(); n != 0 {
				t.Errorf("%d services were queued after Run had ended", n)
			}
		})
		w = newWorld(t, nil)
		w.pusher.Subscribe(notify.Subscriber{Service: orders, Addr: netip.MustParseAddrPort("127.0.0.1:900")}, nil)
		w.put(orders, "10.0.0.1", 1)
		synctest.Wait()
	})
}

func TestPusher_APushCannotOvertakeTheLastOne(t *testing.T) {
	for _, c := range []struct {
		first          bool // the client has had no push before
		ackAfter, want time.Duration
	}{
		{false, 0, 30 * time.Millisecond},
		{false, 60 * time.Millisecond, 60 * time.Millisecond},
		{false, time.Second, responseHeadStart},
		{true, 60 * time.Millisecond, 60 * time.Millisecond},
		{true, time.Second, responseHeadStart},
	} {
		memnet.Test(t, func(t *testing.T) {
			w, orders := newWorld(t, nil), key("orders")
			conn, err := sockets.ListenPacket("udp", "127.0.0.1:900")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			w.pusher.Subscribe(notify.Subscriber{Service: orders, Addr: netip.MustParseAddrPort("127.0.0.1:900")}, nil)
			if !c.first {
				w.put(orders, "10.0.0.1", 1)
				receivePush(t, conn)()
			}
			time.Sleep(5 * time.Second)

			w.put(orders, "10.0.0.1", 2)
			defer time.AfterFunc(c.ackAfter, receivePush(t, conn)).Stop()
			sent := time.Now()
			time.Sleep(30 * time.Millisecond)
			w.put(orders, "10.0.0.1", 3)
			receivePush(t, conn)
			if gap := time.Since(sent); gap < c.want || gap > c.want+20*time.Millisecond {
				t.Errorf("first push %t, acknowledged after %v: the next came after %v, want %v", c.first, c.ackAfter, gap, c.want)
			}
		})
	}
}

func TestPusher_SlowAcknowledgementsDoNotStopMerging(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w, orders := newWorld(t, nil), key("orders")
		conn, err := sockets.ListenPacket("udp", "127.0.0.1:900")
		if err != nil {
			t.Fatal(err)
		}
		var client sync.WaitGroup
		defer client.Wait()
		defer conn.Close()
		var packets, newest atomic.Int64
		client.Go(func() {
			packet := make([]byte, 65536)
			for {
				size, from, err := conn.ReadFrom(packet)
				var push struct{ LastRefTime int64 }
				if err != nil || json.Unmarshal(packet[:size], &push) != nil {
					return
				}
				packets.Add(1)
				newest.Store(push.LastRefTime)
				time.Sleep(60 * time.Millisecond)
				_, _ = conn.WriteTo(fmt.Appendf(nil, `{"type":"push-ack","lastRefTime":"%d"}`, push.LastRefTime), from)
			}
		})
		w.pusher.Subscribe(notify.Subscriber{Service: orders, Addr: netip.MustParseAddrPort("127.0.0.1:900")}, nil)
		w.put(orders, "10.0.0.1", 1)
		time.Sleep(2 * time.Second)

		for range 200 {
			w.put(orders, "10.0.0.1", 2)
			time.Sleep(7 * time.Millisecond)
			w.remove(orders, "10.0.0.1", 2)
			time.Sleep(7 * time.Millisecond)
		}
		time.Sleep(DefaultOptions().MaxMerge)
		if got := packets.Load(); got > 15 {
			t.Errorf("a burst of 2.8 s took %d packets", got)
		}
		if got, want := newest.Load(), w.Service(orders).Stamp; got != want {
			t.Errorf("the client has the list %d, want %d", got, want)
		}
	})
}
