package grpcapi_test

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestPush_WithoutRoomToCompressGoesUncompressed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(1<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		c := w.dialRaw()
		stream := c.open(payload.MethodStream, "grpc-accept-encoding", "gzip")
		stream.write(framed(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)}), false)
		c.ok("SubscribeServiceRequest", object{"serviceName": "orders", "subscribe": true})
		w.changed(key("orders"), hosts(0, 450))
		time.Sleep(time.Second)
		held := memory.Requests.Stats().Used
		c.send(func() error { return c.framer.WriteWindowUpdate(stream.id, 1<<30) })
		wantEmpty(t, memory.Requests, "after the push was read")
		if refused := memory.Requests.Stats().Refused; stream.size < 450<<10 || held < int64(stream.size) || refused != 0 {
			t.Errorf("a push of %d bytes held %d, after %d refusals", stream.size, held, refused)
		}
	})
}

func TestPush_BeyondTheRequestMemoryIsReportedAsOversized(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		memory := inflight.New(1<<20, 1<<20)
		w := startVirtual(t, func(o *grpcapi.Options) { o.Memory, o.Logger = memory, hclog.New(&hclog.LoggerOptions{Output: &log}) })
		c := w.dial()
		c.Subscribe("orders", "")
		c.Told("orders")
		w.changed(key("orders"), hosts(0, 4000))
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if refused := memory.Requests.Stats().Refused; refused > 1 || len(w.server.OversizedLists()) != 1 || !contains(log.String(), "too large") {
			t.Errorf("%d refusals; reported: %v; log: %s", refused, w.server.OversizedLists(), &log)
		}
	})
}

func TestPush_ThatWaitsForMemoryIsOneRefusal(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		c := w.dial()
		c.Subscribe("orders", "")
		c.Told("orders")
		defer fill(memory.Requests)()
		before := memory.Requests.Stats().Refused
		w.changed(key("orders"), hosts(0, 200))
		time.Sleep(10 * time.Second)
		if refused := memory.Requests.Stats().Refused - before; refused != 1 {
			t.Errorf("%d refusals", refused)
		}
	})
}

func TestFuzzy_WithoutMemoryRemovalsArriveAndAdditionsFollow(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, func(o *grpcapi.Options) { quick(o); o.Memory = memory })
		name := func(i int) string { return fmt.Sprintf("order-%03d-%s", i, noise(i, 150)) }
		for i := range 300 {
			w.changed(key(name(i)), put("10.0.0.1", 1))
		}
		c := w.open()
		c.SetUp(grpcclient.JavaSetup)
		c.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>order*", true))
		synced(t, c, "FUZZY_WATCH_INIT_NOTIFY")
		remove := func(i int) {
			w.changed(key(name(i)), func(d *registry.Draft) { d.Remove(registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 1}, 0) })
		}
		want := func(change string, i int) {
			t.Helper()
			if got := c.Push("NamingFuzzyWatchChangeNotifyRequest"); got["changedType"] != change || !contains(fmt.Sprint(got["serviceKey"]), name(i)) {
				t.Fatalf("%v, want %s of %d", got, change, i)
			}
		}
		release := fill(memory.Subscriptions)
		for i := range 3 {
			w.changed(key(name(400+i)), put("10.0.0.1", 1))
		}
		remove(0)
		want("DELETE_SERVICE", 0)
		release()
		for i := range 3 {
			want("ADD_SERVICE", 400+i)
		}
		before := memory.Subscriptions.Stats().Used
		remove(1)
		want("DELETE_SERVICE", 1)
		if time.Sleep(time.Second); memory.Subscriptions.Stats().Used >= before {
			t.Error("a removal gave no memory back")
		}
	})
}
