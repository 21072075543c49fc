package grpc

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const arrivingSDK = "Nacos-Go-Client:v2.3.5"

// quietCluster has an instance of orders, and has written nothing for some seconds.
func quietCluster(t *testing.T, tweak func(*server.Options)) *cluster.Cluster {
	c := cluster.Start(t, 3, tweak)
	c.Leader().MustRegister("orders", "10.0.0.1", 80, lastingMetadata)
	time.Sleep(20 * time.Second)
	return c
}

// arrive connects a client, and returns the stamp of a list that it has got from Nacos just before.
func arrive(t *testing.T, m *cluster.Member, agent string) (client *grpcclient.Client, held int64) {
	held = time.Now().UnixMilli()
	time.Sleep(5 * time.Millisecond)
	client = grpcclient.Open(t, address(m), nil)
	client.SetUp(fmt.Sprintf(`{"clientVersion":%q,"labels":{"module":"naming"}}`, agent))
	return client, held
}

func stampOf(list grpcclient.Object) int64 { return int64(list["lastRefTime"].(float64)) }

func queryOrders(c *grpcclient.Client) grpcclient.Object {
	return c.OK(message.TypeServiceQuery, grpcclient.Object{"serviceName": "orders"})["serviceInfo"].(grpcclient.Object)
}

func unconfirmedAt(m *cluster.Member) (n int) {
	orders := &consumers.Query{Services: []registry.ServiceKey{registry.NewServiceKey("", "", "orders")}}
	m.Node.GRPC().Roster().Consumers(orders, func(c consumers.Consumer) {
		if c.Unconfirmed {
			n++
		}
	})
	return n
}

// Go and Python drop a list that is not newer than theirs, and Java stores it without telling its listeners.
func TestArrival_TheFirstListIsNewerThanAnyFromElsewhere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := quietCluster(t, nil)
		large := []string{"10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.1.4", "10.0.1.5", "10.0.1.6"}
		for _, ip := range large {
			c.Leader().MustRegister("large", ip, 80, lastingMetadata+",filler%3D"+strings.Repeat("x", 3000))
		}
		for route, first := range map[string]func(*grpcclient.Client) grpcclient.Object{
			"query":           queryOrders,
			"subscription":    func(c *grpcclient.Client) grpcclient.Object { return c.Subscribe("orders", "") },
			"unknown service": func(c *grpcclient.Client) grpcclient.Object { return c.Subscribe("unknown", "") },
			"push": func(c *grpcclient.Client) grpcclient.Object {
				c.Subscribe("orders", "DEFAULT")
				return c.Told("orders", "10.0.0.1")
			},
			"compressed push": func(c *grpcclient.Client) grpcclient.Object {
				c.Subscribe("large", "")
				return c.Told("large", large...)
			},
		} {
			for _, m := range c.Members() {
				c.Until("two seconds without a write", func() bool { return time.Now().UnixMilli()-m.Node.State().LastTime() > 2000 })
				client, held := arrive(t, m, arrivingSDK)
				if stamp := stampOf(first(client)); stamp <= held {
					t.Errorf("%s at %s: the list is %d ms older than the client's", route, m.ID, held-stamp)
				}
			}
		}
	})
}

func TestArrival_SoonAfterAWriteThePushIsNewer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := quietCluster(t, nil).Leader()
		m.MustRegister("stock", "10.0.0.2", 80, lastingMetadata)
		client, held := arrive(t, m, arrivingSDK)
		if stampOf(client.Subscribe("orders", "")) <= held && unconfirmedAt(m) == 0 {
			t.Error("the consumer is confirmed by a response that it drops")
		}
		if stampOf(client.Told("orders", "10.0.0.1")) <= held {
			t.Error("the consumer drops the push")
		}
		time.Sleep(2 * time.Second)
		if unconfirmedAt(m) != 0 || len(client.Pushes) != 0 {
			t.Errorf("%d unconfirmed consumers and %d further pushes", unconfirmedAt(m), len(client.Pushes))
		}
	})
}

func TestArrival_WithoutALeaderTheListIsPushedAgainLater(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := quietCluster(t, nil)
		m := c.Leader()
		others := c.Others(m)
		for _, other := range others {
			other.Stop()
		}
		time.Sleep(30 * time.Second)
		client, held := arrive(t, m, arrivingSDK)
		client.Subscribe("orders", "")
		client.Told("orders", "10.0.0.1")
		time.Sleep(5 * time.Second)
		if unconfirmedAt(m) != 1 || len(client.Pushes) != 0 {
			t.Fatalf("%d unconfirmed consumers and %d further pushes, want 1 and 0", unconfirmedAt(m), len(client.Pushes))
		}
		for _, other := range others {
			other.Start()
		}
		if stampOf(client.Told("orders", "10.0.0.1")) <= held {
			t.Error("the consumer drops the second push too")
		}
		c.Until("the consumer is confirmed", func() bool { return unconfirmedAt(m) == 0 })
	})
}

func TestArrival_AStaleNodeDoesNotOutrankAFreshOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := quietCluster(t, nil)
		leader := c.Leader()
		behind := follower(c)
		c.Isolate(behind, cluster.Fault{Drop: true})
		leader.MustRegister("orders", "10.0.0.2", 80, lastingMetadata)
		fresh := queryOrders(dial(t, leader))
		client, _ := arrive(t, behind, arrivingSDK)
		stale := queryOrders(client)
		if slices.Equal(grpcclient.IPs(stale), grpcclient.IPs(fresh)) || stampOf(stale) >= stampOf(fresh) {
			t.Errorf("the stale list is %v, and the fresh one %v", stale, fresh)
		}
	})
}

func TestArrival_ALeaderThatWasAheadDoesNotDateOtherLists(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var ahead atomic.Int64
		c := quietCluster(t, func(o *server.Options) {
			o.WallClock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		})
		m := c.Leader()
		ahead.Store(int64(1000 * time.Hour))
		c.Until("leader that trusts its new time", func() bool { return m.Node.Raft().Now().After(time.Now().Add(time.Hour)) })
		m.MustRegister("stock", "10.0.0.2", 80, lastingMetadata)
		if logged := time.UnixMilli(m.Node.State().LastTime()); time.Until(logged) < time.Hour {
			t.Fatalf("the log's time is %v, which is not ahead", logged)
		}
		ahead.Store(0)
		client, held := arrive(t, m, arrivingSDK)
		if stamp := stampOf(queryOrders(client)); stamp <= held || stamp > time.Now().Add(time.Second).UnixMilli() {
			t.Errorf("the list is %d ms ahead of the client's", stamp-held)
		}
	})
}

// It acknowledges a push only when a read over HTTP has reached the push's stamp.
func TestArrival_OurOwnClientGetsTheChangeStamp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := quietCluster(t, nil).Leader()
		queryOrders(dial(t, m))
		want := m.Node.State().Service(registry.NewServiceKey("", "", "orders")).Stamp
		client, _ := arrive(t, m, "rollcall-go:v1.2.0")
		returned := stampOf(client.Subscribe("orders", ""))
		pushed := stampOf(client.Told("orders", "10.0.0.1"))
		if returned != want || pushed != want {
			t.Errorf("the response has %d and the push %d, want %d", returned, pushed, want)
		}
	})
}

// A wait trusts the first list of a consumer that has only just arrived, but not one that its SDK may have dropped.
func TestArrival_AWaitDoesNotTrustAListThatIsDatedTooEarly(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := quietCluster(t, nil)
		m := follower(c)
		c.Isolate(m, cluster.Fault{Drop: true})
		time.Sleep(2 * time.Second)
		key := registry.NewServiceKey("", "", "orders")
		request := &waits.Request{Services: []registry.ServiceKey{key}, Revision: m.Node.State().Applied(), Timeout: time.Minute}
		goal := waits.NewGoal(request, &consumers.History{Service: m.Node.State().Service(key)})
		judge := waits.Judge{Request: request, Goals: map[registry.ServiceKey]*waits.Goal{key: goal}, Began: time.Now()}
		client, _ := arrive(t, m, arrivingSDK)
		client.Subscribe("orders", "")
		for _, after := range []string{"the response", "the push"} {
			var reports []consumers.Consumer
			m.Node.GRPC().Roster().Consumers(&consumers.Query{Services: request.Services}, func(c consumers.Consumer) { reports = append(reports, c) })
			if r := judge.Look(reports, consumers.Evidence{}, time.Now()); len(r.Consumers) != 1 {
				t.Errorf("after %s: %+v", after, r)
			}
			time.Sleep(time.Second)
		}
	})
}
