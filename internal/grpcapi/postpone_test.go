package grpcapi_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

type load struct{ atomic.Bool }

func (l *load) Busy() bool { return l.Load() }

// onBusyNode runs a test in virtual time with a subscriber of orders, which has the instance 10.0.0.1.
func onBusyNode(t *testing.T, test func(t *testing.T, w *world, c *grpcclient.Client, busy *load)) {
	memnet.Test(t, func(t *testing.T) {
		busy := new(load)
		w := startPushing(t, func(o *grpcapi.Options) { o.Conn.Load = busy })
		w.changed(key("orders"), put("10.0.0.1", 1))
		c := w.subscribers(1, grpcclient.GoSetup, "orders")[0]
		busy.Store(true)
		test(t, w, c, busy)
	})
}

// grew adds an instance, and feeds that as a change that can wait.
func (w *world) grew(service, ip string) { w.added(service, ip, notify.LongLeeway) }

func (w *world) added(service, ip string, leeway notify.Leeway) {
	w.set(func() { w.index++; w.edit(key(service), put(ip, 1)) })
	w.streams.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: key(service), Since: time.Now(), Leeway: leeway})
}

func (w *world) remove(service, ip string) {
	w.changed(key(service), func(d *registry.Draft) {
		d.Remove(registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 1}, 0)
	})
}

func expectPushes(t *testing.T, c *grpcclient.Client, after time.Duration, want int) {
	t.Helper()
	time.Sleep(after)
	synctest.Wait()
	if got := len(c.Pushes); got != want {
		t.Fatalf("%d pushes after %s, want %d", got, after, want)
	}
}

func TestPostpone_NotOnANodeWithTimeToSpare(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, busy *load) {
		busy.Store(false)
		w.grew("orders", "10.0.0.2")
		expectPushes(t, c, 0, 1)
		c.Told("orders", "10.0.0.1", "10.0.0.2")
	})
}

func TestPostpone_AdditionsMergeForFiveSeconds(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, _ *load) {
		want := []string{"10.0.0.1"}
		for round := range 2 {
			for i := range 4 {
				want = append(want, fmt.Sprintf("10.0.%d.%d", round+1, i))
				w.grew("orders", want[len(want)-1])
				expectPushes(t, c, 1200*time.Millisecond, 0)
			}
			if n := gauge(w, "rollcall_grpc_connections_postponed"); n != 1 {
				t.Errorf("%v connections are shown as postponed", n)
			}
			expectPushes(t, c, 200*time.Millisecond, 1)
			c.Told("orders", want...)
		}
		expectNoPush(t, c)
	})
}

func TestPostpone_AllOfAConnectionLeaveWhenTheNodeHasTime(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, busy *load) {
		c.Subscribe("payments", "")
		w.grew("orders", "10.0.0.2")
		time.Sleep(time.Second)
		w.grew("payments", "10.0.0.3")
		expectPushes(t, c, time.Second, 0)
		busy.Store(false)
		expectPushes(t, c, 10*time.Millisecond, 2)
	})
}

func TestPostpone_ARemovalDoesNotWaitAndCarriesTheAdditions(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, _ *load) {
		w.grew("orders", "10.0.0.2")
		expectPushes(t, c, time.Second, 0)
		w.remove("orders", "10.0.0.1")
		expectPushes(t, c, 0, 1)
		c.Told("orders", "10.0.0.2")
		expectNoPush(t, c)
	})
}

func TestPostpone_ARemovalThatMergesWithAdditionsDoesNotWait(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, _ *load) {
		w.grew("orders", "10.0.0.2") // opens a merge window
		synctest.Wait()
		w.remove("orders", "10.0.0.1")
		w.grew("orders", "10.0.0.3")
		expectPushes(t, c, 20*time.Millisecond, 1)
		c.Told("orders", "10.0.0.2", "10.0.0.3")
	})
}

func TestPostpone_NothingLeavesWhilePushesAreSwitchedOff(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, _ *load) {
		w.grew("orders", "10.0.0.2")
		synctest.Wait()
		w.set(func() { w.switches.PushEnabled = false })
		expectNoPush(t, c)
		w.set(func() { w.switches.PushEnabled = true })
		c.Told("orders", "10.0.0.1", "10.0.0.2")
	})
}

func TestPostpone_AnInstanceWithoutATwinWaitsASecondAndTakesTheOthersAlong(t *testing.T) {
	onBusyNode(t, func(t *testing.T, w *world, c *grpcclient.Client, _ *load) {
		w.grew("orders", "10.0.0.2")
		expectPushes(t, c, time.Second, 0)
		w.added("orders", "10.0.0.3", notify.ShortLeeway)
		expectPushes(t, c, 900*time.Millisecond, 0)
		w.added("orders", "10.0.0.4", notify.ShortLeeway)
		expectPushes(t, c, 100*time.Millisecond, 1)
		c.Told("orders", "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4")
		expectNoPush(t, c)
	})
}

// Java ignores the response to a subscription that it repeats after a reconnect, and Go keeps it.
func TestPostpone_ThePushAfterASubscriptionWaitsOnlyIfTheClientHasTheList(t *testing.T) {
	for name, c := range map[string]struct {
		setup     string
		unchanged time.Duration
		overtaken bool
		waits     bool
	}{
		"Go":                          {setup: grpcclient.GoSetup, waits: true},
		"Go, with a push in between":  {setup: grpcclient.GoSetup, overtaken: true},
		"Java, a recent change":       {setup: grpcclient.JavaSetup, unchanged: 11 * time.Minute},
		"Java, no change for an hour": {setup: grpcclient.JavaSetup, unchanged: time.Hour, waits: true},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				busy := new(load)
				busy.Store(true)
				w := startPushing(t, func(o *grpcapi.Options) { o.Conn.Load = busy })
				w.set(func() { w.clock = time.Now().Add(-c.unchanged).UnixMilli() })
				w.changed(key("orders"), put("10.0.0.1", 1))
				client := w.dialAs(c.setup)
				time.Sleep(time.Second)
				drain(client)
				client.Subscribe("orders", "")
				if c.overtaken {
					w.changed(key("orders"), put("10.0.0.1", 2))
					expectPushes(t, client, 200*time.Millisecond, 1)
					drain(client)
				}
				if c.waits {
					expectPushes(t, client, 5*time.Second, 0)
				}
				expectPushes(t, client, time.Second, 1)
			})
		})
	}
}
