package grpcapi_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// benchSetup is a client that is sent no gzip.
const benchSetup = `{"clientVersion":"rollcall-bench"}`

// startPushing is startVirtual with a node that sends idle clients nothing but lists.
func startPushing(t *testing.T, change func(*grpcapi.Options)) *world {
	return startVirtual(t, func(o *grpcapi.Options) {
		if o.Conn.IdleAfter = time.Hour; change != nil {
			change(o)
		}
	})
}

// padded is a change that adds or replaces an instance with so many bytes of metadata.
func padded(ip string, bytes int) func(*registry.Draft) {
	return func(d *registry.Draft) {
		d.Put(&registry.Instance{Spec: registry.Spec{
			Address:   registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 1},
			Ephemeral: true, Enabled: true, Healthy: true, Weight: 1,
			Metadata: registry.Metadata{{Key: "pad", Value: strings.Repeat("x", bytes)}},
		}})
	}
}

// subscribers are n clients that have had the push that follows their subscription. Virtual time only.
func (w *world) subscribers(n int, setup, service string) (all []*grpcclient.Client) {
	for range n {
		c := w.open()
		c.SetUp(setup)
		c.Subscribe(service, "")
		all = append(all, c)
	}
	time.Sleep(10 * time.Second)
	for _, c := range all {
		drain(c)
	}
	return all
}

// drain returns the pushes that have come.
func drain(c *grpcclient.Client) (pushes []*payload.Payload) {
	for len(c.Pushes) > 0 {
		pushes = append(pushes, <-c.Pushes)
	}
	return pushes
}

// sample is the value of the series with a label value, or of the first for "". It is 0 without one.
func (w *world) sample(name, label string) float64 {
	families, err := w.metrics.Gather()
	if err != nil {
		w.tb.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == name && (label == "" || strings.Contains(fmt.Sprint(m.Label), `"`+label+`"`)) {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return 0
}

func TestFlow_OneListIsUnacknowledgedAtMost(t *testing.T) {
	for release, want := range map[string]time.Duration{"acknowledgement": 0, "timeout": 4 * time.Second} {
		t.Run(release, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				w := startPushing(t, nil)
				c := w.subscribers(1, grpcclient.GoSetup, "orders")[0]
				c.Subscribe("other", "")
				c.Told("other")
				synctest.Wait()
				c.Deaf(true)
				for i := range 4 {
					w.changed(key("orders"), put(fmt.Sprint("10.0.0.", i), 1))
					time.Sleep(250 * time.Millisecond)
				}
				if n := len(c.Pushes); n != 1 {
					t.Fatalf("%d lists without an acknowledgement", n)
				}
				id, began := c.Push("NotifySubscriberRequest")["requestId"], time.Now()
				w.changed(key("other"), put("10.0.1.1", 1))
				c.Told("other", "10.0.1.1") // does not wait for the other subscription
				if release == "acknowledgement" {
					ack := fmt.Appendf(nil, `{"requestId":%q,"resultCode":200}`, id)
					if err := c.Stream.Send(&payload.Payload{Type: "NotifySubscriberResponse", Body: ack}); err != nil {
						t.Fatal(err)
					}
				}
				next := c.Push("NotifySubscriberRequest")["serviceInfo"].(object)
				same(t, "the next list", grpcclient.IPs(next), "10.0.0.0", "10.0.0.1", "10.0.0.2", "10.0.0.3")
				if took := time.Since(began); took < want || took > want+20*time.Millisecond {
					t.Errorf("it came after %s, want %s", took, want)
				}
			})
		})
	}
}

func TestFlow_TheMergeWindowGrowsWithBytesTimesSubscribers(t *testing.T) {
	for _, tc := range []struct{ bytes, subscribers, lists int }{
		{1 << 10, 8, 40}, {100 << 10, 1, 40}, {100 << 10, 8, 12}, {300 << 10, 8, 5},
	} {
		memnet.Test(t, func(t *testing.T) {
			// The default budget depends on the cores, and would delay some subscribers of the largest list.
			w := startPushing(t, func(o *grpcapi.Options) { o.Conn.PushBudget = 1 << 30 })
			all := w.subscribers(tc.subscribers, benchSetup, "orders")
			for i := range 40 {
				w.changed(key("orders"), padded("10.0.0.1", tc.bytes+i))
				synctest.Wait()
				for _, c := range all {
					if len(c.Pushes) == 0 {
						t.Fatalf("%+v: the first change was not pushed at once", tc)
					}
				}
				time.Sleep(50 * time.Millisecond)
			}
			time.Sleep(time.Second)
			for _, c := range all {
				if n := len(c.Pushes); n < tc.lists-1 || n > tc.lists {
					t.Errorf("%+v: %d lists for 40 changes in 2 s", tc, n)
				}
			}
		})
	}
}

func TestFlow_ARolloutStaysWithinTheBudgetAndDelaysNoQuietService(t *testing.T) {
	const budget, size, subscribers, seconds = 1 << 20, 64 << 10, 32, 5
	memnet.Test(t, func(t *testing.T) {
		w := startPushing(t, func(o *grpcapi.Options) { o.Conn.PushBudget = budget })
		all := w.subscribers(subscribers, benchSetup, "large")
		quiet := w.subscribers(1, benchSetup, "quiet")[0]
		for i := range 10 * seconds {
			w.changed(key("large"), padded("10.0.0.1", size+i))
			w.changed(key("quiet"), padded("10.0.0.1", i))
			if synctest.Wait(); len(drain(quiet)) != 1 {
				t.Fatalf("change %d of the quiet service waits", i)
			}
			time.Sleep(100 * time.Millisecond)
		}
		sent := w.sample("rollcall_grpc_pushed_bytes_total", "identity")
		if sent < seconds*budget || sent > (seconds+1)*budget || w.sample("rollcall_grpc_pushes_waiting", "") == 0 {
			t.Errorf("%.1f MiB in %d s, and %v wait", sent/(1<<20), seconds, w.sample("rollcall_grpc_pushes_waiting", ""))
		}
		w.changed(key("large"), put("10.0.0.2", 1))
		time.Sleep(time.Second*size*subscribers/budget + 200*time.Millisecond) // one list for each
		for i, c := range all {
			if got := drain(c); len(got) < 3 || len(got) > 4 || countHosts(got[len(got)-1].Body) != 2 {
				t.Errorf("subscriber %d got %d lists, or not the last one", i, len(got))
			}
		}
	})
}

func TestFlow_APushThatWaitedStaysWhilePushesAreOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startPushing(t, func(o *grpcapi.Options) { o.Conn.PushBudget = 1 << 20 })
		all := w.subscribers(2, benchSetup, "orders")
		w.changed(key("orders"), padded("10.0.0.1", 1<<20))
		synctest.Wait()
		for i, on := range []bool{false, true} {
			w.set(func() { w.switches.PushEnabled = on })
			time.Sleep(5 * time.Second)
			if n := len(all[0].Pushes) + len(all[1].Pushes); n != 1+i {
				t.Errorf("pushes on: %t; %d subscribers have the list", on, n)
			}
		}
	})
}

func TestFlow_LargeListsAreCompressedForClientsThatOfferGzip(t *testing.T) {
	const size = 1 << 20
	memnet.Test(t, func(t *testing.T) {
		w := startPushing(t, nil)
		zipped, plain := w.subscribers(1, grpcclient.JavaSetup, "orders")[0], w.subscribers(1, benchSetup, "orders")[0]
		w.changed(key("orders"), padded("10.0.0.1", size))
		if a, b := zipped.Told("orders", "10.0.0.1"), plain.Told("orders", "10.0.0.1"); fmt.Sprint(a) != fmt.Sprint(b) {
			t.Error("the lists differ")
		}
		const series = "rollcall_grpc_pushed_bytes_total"
		if gzip, identity := w.sample(series, "gzip"), w.sample(series, "identity"); gzip == 0 || gzip > size/50 || int(identity/size) != 1 {
			t.Errorf("%v bytes with gzip and %v without", gzip, identity)
		}
	})
}
