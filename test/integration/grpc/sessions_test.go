package grpc

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestSessions_WhatAFollowerTakesIsSeenEverywhereAndGoesWithItsConnection(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		m := follower(c)
		publisher := dial(t, m)
		publisher.Register("orders", "10.0.0.1")
		if got := shown(m, "orders"); !slices.Equal(got, []string{"10.0.0.1"}) {
			t.Errorf("the node that answered shows %v", got)
		}
		everywhere(c, "orders", "10.0.0.1")

		// An election moves the log too; the session's last publish is what must stand still.
		sessions := func() []registry.SessionRef { return m.Node.State().SessionsOf(m.ID, m.Node.Epoch(), 0) }
		before := sessions()
		publisher.Register("orders", "10.0.0.1")
		publisher.Batch("orders", "10.0.0.1")
		if after := sessions(); !slices.Equal(after, before) {
			t.Errorf("what was there already was published again: %v, then %v", before, after)
		}
		publisher.Batch("orders", "10.0.0.1", "10.0.0.2", "10.0.0.3")
		everywhere(c, "orders", "10.0.0.1", "10.0.0.2", "10.0.0.3")
		publisher.Batch("orders", "10.0.0.3")
		everywhere(c, "orders", "10.0.0.3")
		publisher.Close()
		everywhere(c, "orders")
	})
}

func TestSessions_SubscribersOfAllNodesAreTold(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		var readers []*grpcclient.Client
		for _, m := range c.Members() {
			r := dial(t, m)
			r.Subscribe("orders", "")
			readers = append(readers, r)
		}
		publisher := dial(t, follower(c))
		publisher.Register("orders", "10.0.0.1")
		var newest int64
		for _, r := range readers {
			newest = max(newest, stampOf(r.Told("orders", "10.0.0.1")))
		}
		publisher.Deregister("orders", "10.0.0.1")
		for _, r := range readers {
			if stamp := stampOf(r.Told("orders")); stamp <= newest {
				t.Errorf("lastRefTime is %d, and a node gave the list before it %d", stamp, newest)
			}
		}
	})
}

// Two connections, one key: the end of one must not take the other's instance away.
func TestSessions_AnInstanceHasAllOfItsOwners(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		first, second := dial(t, c.Members()[0]), dial(t, c.Members()[1])
		first.Register("orders", "10.0.0.1")
		second.Register("orders", "10.0.0.1")
		everywhere(c, "orders", "10.0.0.1")
		second.Close()
		c.Until("the second session's end", func() bool { return c.Members()[1].Node.State().SessionCount() == 1 })
		everywhere(c, "orders", "10.0.0.1")

		// An HTTP client beats for the same instance: it stays while either of both does.
		c.Members()[2].MustRegister("orders", "10.0.0.1", 8080)
		first.Close()
		c.Until("the first session's end", func() bool { return c.Members()[2].Node.State().SessionCount() == 0 })
		everywhere(c, "orders", "10.0.0.1")
	})
}

func TestSessions_AnOperatorsDeregistrationCounts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		publisher := dial(t, c.Members()[0])
		publisher.Batch("orders", "10.0.0.1", "10.0.0.2")
		c.Members()[1].Must(t, http.MethodDelete, "/instance", "serviceName=orders&ip=10.0.0.1&port=8080")
		everywhere(c, "orders", "10.0.0.2")
		publisher.Register("other", "10.0.0.9")
		everywhere(c, "orders", "10.0.0.2")
	})
}

// A client that is kicked comes back at once and publishes anew; nothing is missing
// meanwhile, on any node.
func TestSessions_AKickHidesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		old := dial(t, c.Members()[0])
		old.Register("orders", "10.0.0.1")
		everywhere(c, "orders", "10.0.0.1")
		id := old.OK("ServerCheckRequest", grpcclient.Object{})["connectionId"].(string)
		watched := watch(c, "orders")
		c.Members()[0].Node.GRPC().Kick(id)
		c.Until("the end of the connection", old.Gone)
		fresh := dial(t, c.Members()[1])
		fresh.Register("orders", "10.0.0.1")
		if gaps := watched(); gaps > 0 {
			t.Errorf("the instance was missing at %d looks", gaps)
		}
	})
}

// watch looks at all nodes for a list that is empty, until it is asked how often that was.
func watch(c *cluster.Cluster, service string) (gaps func() int) {
	stop, done := make(chan struct{}), make(chan int)
	members := c.Running()
	go func() {
		n := 0
		ticker := time.NewTicker(5 * time.Millisecond)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				for _, m := range members {
					if m.Node.State().Applied() > 0 && len(shown(m, service)) == 0 {
						n++
					}
				}
			case <-stop:
				done <- n
				return
			}
		}
	}()
	return func() int { close(stop); return <-done }
}

func TestSessions_WithoutAMajorityCallsFailForNowAndAreMadeGood(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		m := follower(c)
		publisher := dial(t, m)
		publisher.Register("orders", "10.0.0.1")
		for _, other := range c.Members() {
			c.Isolate(other, cluster.Fault{Drop: true})
		}
		if list := publisher.Subscribe("orders", ""); len(grpcclient.IPs(list)) != 1 {
			t.Errorf("reading without a majority: %v", list)
		}
		publisher.OK("HealthCheckRequest", grpcclient.Object{})
		answer, got := publisher.Call("InstanceRequest", grpcclient.InstanceBody("orders", "deregisterInstance", "10.0.0.1", 8080))
		if answer != "ErrorResponse" || got["errorCode"] != 500.0 {
			t.Errorf("without a majority: %s %v", answer, got)
		}
		c.Heal()
		// If the election takes long, the node sheds the connection and the session ends with its TTL.
		wait.Within(t, 3*wait.Patience, "the deregistration", func() bool { return len(shown(m, "orders")) == 0 })
		everywhere(c, "orders")
	})
}

// What the clients of a node publish stays while that node stops, until they had time to
// publish it elsewhere.
func TestSessions_AStoppingNodeSendsItsClientsAwayUnseen(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		m := follower(c)
		publisher := dial(t, m)
		publisher.Register("orders", "10.0.0.1")
		everywhere(c, "orders", "10.0.0.1")
		var others []*cluster.Member
		for _, o := range c.Members() {
			if o != m {
				others = append(others, o)
			}
		}
		m.Stop()
		c.Until("the end of the connection", publisher.Gone)
		for _, o := range others {
			if got := shown(o, "orders"); !slices.Equal(got, []string{"10.0.0.1"}) {
				t.Errorf("%s shows %v right after the stop", o.ID, got)
			}
		}
		again := dial(t, others[0])
		again.Register("orders", "10.0.0.1")
		everywhere(c, "orders", "10.0.0.1")
	})
}
