package grpcapi_test

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const noRequestMemory, noSubscriptionMemory = "--request-memory", "--subscription-memory"

func allow(a inflight.Allowance) func(*grpcapi.Options) {
	return func(o *grpcapi.Options) { o.Memory = a }
}

// fill has other clients take all of a pool, until the result is called.
func fill(p *inflight.Pool) (release func()) {
	held := map[inflight.Client]int64{}
	for bytes := p.Largest(); bytes > 0; {
		if c := (inflight.Client{Addr: strconv.Itoa(len(held))}); p.Take(c, bytes) == nil {
			held[c] = bytes
		} else {
			bytes /= 2
		}
	}
	return func() {
		for c, bytes := range held {
			p.Give(c, bytes)
		}
	}
}

// hosts adds instances of about 1 KiB each.
func hosts(from, to int) func(*registry.Draft) {
	return func(d *registry.Draft) {
		for i := from; i < to; i++ {
			d.Put(&registry.Instance{Spec: registry.Spec{
				Address:   registry.Address{Cluster: registry.DefaultCluster, IP: "10.0.0.1", Port: uint16(i)},
				Ephemeral: true, Enabled: true, Healthy: true, Weight: 1, Metadata: registry.Metadata{{Key: "k", Value: noise(i, 800)}},
			}})
		}
	}
}

// noise is text that compresses badly.
func noise(seed, size int) string {
	b := make([]byte, size)
	for i, x := 0, uint32(seed); i < size; i++ {
		x = x*1664525 + 1013904223
		b[i] = 'a' + byte(x>>24)%26
	}
	return string(b)
}

func wantEmpty(t *testing.T, p *inflight.Pool, when string) {
	t.Helper()
	if synctest.Wait(); p.Stats().Used != 0 {
		t.Errorf("%s: %d bytes of %s memory are in use", when, p.Stats().Used, p.Stats().Name)
	}
}

func TestUnreadResponses_StayWithinTheAllowance(t *testing.T) {
	const asked, size = 24, 512 << 10
	for kind, prepare := range map[string]func(w *configWorld, i int) object{
		"ServiceQueryRequest": func(w *configWorld, i int) object {
			w.changed(key("orders"), hosts(i, 512)) // a new list each time
			return object{"serviceName": "orders"}
		},
		"ConfigQueryRequest": func(w *configWorld, i int) object {
			k := grpcclient.Config{Group: "g", DataID: "d"}
			w.elsewhere(k, noise(i, size))
			_ = w.CatchUp(t.Context()) // it is not cut off
			return k.With(nil)
		},
	} {
		t.Run(kind, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				memory := inflight.New(5<<20, 1<<20)
				w := startConfigs(t, allow(memory))
				c := w.setUpRaw()
				var streams []*rawStream
				for i := range asked {
					streams = append(streams, c.ask(kind, prepare(w, i)))
					time.Sleep(1100 * time.Millisecond)
					c.ok("HealthCheckRequest", object{})
				}
				held, sent := memory.Requests.Stats().Used, 0
				streams[0].reset()
				for _, s := range streams[1:] {
					if got := s.outcome(); contains(got, `"success":true`) {
						sent += s.size
					} else if !contains(got, noRequestMemory) {
						t.Errorf("neither a response nor a refusal: %q", got)
					}
				}
				if sent < 4*size || int64(sent) > held {
					t.Errorf("%d bytes waited for the client, and %d were reserved", sent, held)
				}
				wantEmpty(t, memory.Requests, "after all was read")
			})
		})
	}
}

func TestUnreadResponses_ShareACachedList(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(5<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		w.changed(key("orders"), hosts(0, 1024))
		c := w.setUpRaw()
		var streams []*rawStream
		for range 100 {
			streams = append(streams, c.ask("ServiceQueryRequest", object{"serviceName": "orders"}))
		}
		synctest.Wait()
		if used := memory.Requests.Stats().Used; used < 1<<20 || used > 2<<20 {
			t.Errorf("100 responses with one list of 1 MiB hold %d bytes", used)
		}
		for _, s := range streams {
			if got := s.outcome(); !contains(got, `"success":true`) {
				t.Fatalf("%q", got)
			}
		}
		wantEmpty(t, memory.Requests, "after all was read")
	})
}

func TestUnreadResponses_EndOnlyAConnectionWithoutInstances(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(5<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		w.changed(key("orders"), hosts(0, 512))
		reader, publisher := w.setUpRaw(), w.setUpRaw()
		publisher.ok("InstanceRequest", grpcclient.InstanceBody("mine", "registerInstance", "10.0.0.9", 1))
		reader.ask("ServiceQueryRequest", object{"serviceName": "orders"})
		publisher.ask("ServiceQueryRequest", object{"serviceName": "orders"})
		for range 8 {
			time.Sleep(5 * time.Second)
			reader.ask("HealthCheckRequest", object{}).outcome()
			publisher.ok("HealthCheckRequest", object{})
		}
		if !reader.gone() || len(w.instances("mine")) != 1 {
			t.Errorf("the reader is gone: %t; the publisher's instances: %v", reader.gone(), w.instances("mine"))
		}
		_ = publisher.socket.Close()
		wantEmpty(t, memory.Requests, "after the connections ended")
	})
}

func TestIncompleteMessages_CostAConnectionNoInstances(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		c := w.setUpRaw()
		c.ok("InstanceRequest", grpcclient.InstanceBody("orders", "registerInstance", "10.0.0.1", 1))
		message := framed(&payload.Payload{Type: "BatchInstanceRequest", Body: make([]byte, 6<<20)})
		var streams []*rawStream
		for i := range 200 {
			s := c.open(payload.MethodRequest)
			if streams = append(streams, s); i < 5 {
				s.write(message[:len(message)-1], false)
			}
		}
		synctest.Wait()
		if used := memory.Requests.Stats().Used; used < 12<<20 {
			t.Errorf("only %d bytes are reserved", used)
		}
		streams[4].write(message[len(message)-1:], true)
		if got := streams[4].outcome(); !contains(got, "ErrorResponse") || !contains(got, noRequestMemory) {
			t.Errorf("a message that found no room: %q", got)
		}
		for range 7 {
			c.ok("HealthCheckRequest", object{})
			time.Sleep(5 * time.Second)
		}
		if got := streams[0].outcome(); !contains(got, "not complete after 30s") || len(w.instances("orders")) != 1 {
			t.Errorf("an incomplete message: %q; instances: %v", got, w.instances("orders"))
		}
		wantEmpty(t, memory.Requests, "after the timeout")
	})
}

func TestFullPool_SmallCallsSucceedAndLargeOnesAreRetryable(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startConfigs(t, allow(memory))
		w.changed(key("large"), hosts(0, 200))
		release, k := fill(memory.Requests), grpcclient.Config{Group: "g", DataID: "d"}
		defer fill(memory.Subscriptions)()
		c, configs := w.dial(), w.dialConfigs()
		c.Register("orders", "10.0.0.1")
		c.Subscribe("orders", "")
		c.Batch("orders", "10.0.0.1", "10.0.0.2")
		c.Told("orders", "10.0.0.1", "10.0.0.2")
		c.OK("ServiceListRequest", object{"pageSize": 10})
		configs.PublishConfig(k, noise(0, 2000), nil)
		if got := configs.QueryConfig(k); got != noise(0, 2000) {
			t.Errorf("read %.40q", got)
		}
		large := map[string]object{
			"ServiceQueryRequest":  {"serviceName": "large"},
			"BatchInstanceRequest": {"serviceName": "more", "type": "batchRegisterInstance", "x": noise(0, 100_000)},
			"ConfigPublishRequest": k.With(object{"content": noise(0, 100_000)}),
		}
		for kind, body := range large {
			if answer, got := c.Call(kind, body); got["errorCode"] != 500.0 || !contains(fmt.Sprint(got["message"]), noRequestMemory) {
				t.Errorf("%s: %s %.200v", kind, answer, fmt.Sprint(got))
			}
		}
		release()
		for kind, body := range large {
			c.OK(kind, body)
		}
		wantEmpty(t, memory.Requests, "at the end")
	})
}

func TestFullPool_APushIsDelayedNotLost(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		w := startVirtual(t, allow(memory))
		c := w.dial()
		c.Subscribe("orders", "")
		c.Told("orders")
		release := fill(memory.Requests)
		w.changed(key("orders"), hosts(0, 200))
		if time.Sleep(10 * time.Second); len(c.Pushes) > 0 {
			t.Fatal("a large list was pushed without memory")
		}
		release()
		if got := grpcclient.IPs(c.Push("NotifySubscriberRequest")["serviceInfo"].(object)); len(got) != 200 {
			t.Errorf("%d hosts were pushed, want 200", len(got))
		}
		wantEmpty(t, memory.Requests, "after the push")
	})
}

func TestUnreadPush_IsReservedUntilItIsRead(t *testing.T) {
	for _, encoding := range []string{"identity", "gzip"} {
		memnet.Test(t, func(t *testing.T) {
			memory := inflight.New(20<<20, 1<<20)
			w := startVirtual(t, allow(memory))
			c := w.dialRaw()
			stream := c.open(payload.MethodStream, "grpc-accept-encoding", encoding)
			stream.write(framed(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)}), false)
			c.ok("SubscribeServiceRequest", object{"serviceName": "orders", "subscribe": true})
			w.changed(key("orders"), hosts(0, 512))
			time.Sleep(time.Second)
			held := memory.Requests.Stats().Used
			c.send(func() error { return c.framer.WriteWindowUpdate(stream.id, 1<<30) })
			wantEmpty(t, memory.Requests, "after the push was read")
			if stream.size < 200<<10 || held < int64(stream.size) || (stream.got[0] == 1) != (encoding == "gzip") {
				t.Errorf("%s: a push of %d bytes with the flag %d held %d", encoding, stream.size, stream.got[0], held)
			}
		})
	}
}

func TestSubscriptions_BeyondTheShareAreRefusedAndTheRestStay(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 100<<10)
		w := startVirtual(t, allow(memory))
		c, granted := w.dialAs(grpcclient.JavaSetup), 0
		c.Register("mine", "10.0.0.1")
		subscribe := func(i int) (string, object) {
			return c.Call("SubscribeServiceRequest", object{"serviceName": "s" + strconv.Itoa(i), "subscribe": true, "clusters": strings.Repeat(",", 500)})
		}
		for ; ; granted++ {
			answer, got := subscribe(granted)
			if answer == "SubscribeServiceResponse" && contains(fmt.Sprint(got["message"]), noSubscriptionMemory) {
				break
			}
			if got["success"] != true || granted == 200 {
				t.Fatalf("subscription %d: %s %v", granted, answer, got)
			}
		}
		used := memory.Subscriptions.Stats().Used
		if _, got := subscribe(0); got["success"] != true || memory.Subscriptions.Stats().Used != used {
			t.Errorf("a repeated subscription: %v; %d bytes before and %d after", got, used, memory.Subscriptions.Stats().Used)
		}
		w.changed(key("s1"), put("10.0.0.2", 1))
		c.Told("s1", "10.0.0.2")
		c.Unsubscribe("s1", "")
		c.Unsubscribe("s2", "")
		if _, got := subscribe(granted); got["success"] != true || len(w.instances("mine")) != 1 {
			t.Errorf("after others ended: %v; instances: %v", got, w.instances("mine"))
		}
		c.Close()
		wantEmpty(t, memory.Subscriptions, "after the connection ended")
	})
}

func TestFuzzyWatches_DrawOnTheSubscriptionMemory(t *testing.T) {
	var known []string
	for i := range 500 {
		known = append(known, "public@@g@@"+noise(i, 100))
	}
	for _, kind := range []string{"NamingFuzzyWatchRequest", "ConfigFuzzyWatchRequest"} {
		memnet.Test(t, func(t *testing.T) {
			memory := inflight.New(20<<20, 100<<10)
			c := startConfigs(t, allow(memory)).dialConfigs()
			watch := func(pattern, action string) object {
				_, got := c.Call(kind, object{"groupKeyPattern": pattern, "watchType": action, "receivedGroupKeys": known})
				return got
			}
			for range 3 {
				if got := watch("public>>*>>a*", "WATCH"); got["success"] != true {
					t.Fatalf("%s: a repeated watch: %v", kind, got)
				}
			}
			if got := watch("public>>*>>b*", "WATCH"); !contains(fmt.Sprint(got["message"]), noSubscriptionMemory) {
				t.Errorf("%s: a watch beyond the share: %v", kind, got)
			}
			watch("public>>*>>a*", "CANCEL_WATCH")
			wantEmpty(t, memory.Subscriptions, "after the watch ended")
		})
	}
}

func TestSubscription_ReservesWhatItKeeps(t *testing.T) {
	for _, clusters := range []string{"", "HZ", noise(0, 1000)} {
		memnet.Test(t, func(t *testing.T) {
			const count = 1000
			memory := inflight.New(20<<20, 20<<20)
			w := startVirtual(t, func(o *grpcapi.Options) { o.Memory, o.ListCacheBytes = memory, 0 })
			c, before := w.setUpRaw(), live()
			for i := range count {
				c.ok("SubscribeServiceRequest", object{"serviceName": noise(i, 8+len(clusters)/2), "subscribe": true, "clusters": clusters})
			}
			c.mu.Lock()
			clear(c.streams)
			c.mu.Unlock()
			kept, reserved := live()-before, memory.Subscriptions.Stats().Used+inflight.Free
			if t.Logf("%d bytes kept and %d reserved for each", kept/count, reserved/count); kept > reserved {
				t.Error("subscriptions keep more than they reserve")
			}
		})
	}
}

func live() int64 {
	var m runtime.MemStats
	synctest.Wait()
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
