package grpc

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func address(m *cluster.Member) string { return m.Node.GRPC().Addr().String() }

// longTTL keeps the session TTL out of a test.
func longTTL(o *server.Options) { o.SessionTTL = 10 * time.Minute }

// connect makes a client that is closed with the test.
func connect(t *testing.T, addr string, pushed func([]simclient.Instance)) *simclient.Client {
	t.Helper()
	var c *simclient.Client
	var err error
	wait.Until(t, "a connection", func() bool {
		c, err = simclient.Dial(t.Context(), simclient.Options{Addr: addr, Timeout: wait.Patience, Pushed: pushed})
		return err == nil
	}, func() string { return fmt.Sprint(err) })
	t.Cleanup(c.Close)
	return c
}

// publish tries until it succeeds, since an election may come at any time.
func publish(t *testing.T, c *simclient.Client, service string, instances ...simclient.Instance) {
	t.Helper()
	var err error
	wait.Until(t, "a publish in "+service, func() bool {
		err = c.Publish(t.Context(), service, instances...)
		return err == nil
	}, func() string { return fmt.Sprint(err) })
}

// A node that reached no peer kept its clients, and the majority removed their instances. And the
// sessions that clients left behind brought their instances back when they died.
func TestPartition_PublishersMoveToTheMajorityUnseen(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const size = 50
		row := figures.Track(t, "gRPC clients of a node that is cut off")
		c := cluster.Start(t, 3, longTTL)
		all := c.Members()
		fleet := grpcclient.StartFleet(t, "orders", size, address(all[0]), address(all[1]), address(all[2]))
		whole := slices.Repeat([]string{"10.0.0.1"}, size)
		everywhere(c, "orders", whole...)
		c.Isolate(all[0], cluster.Fault{Drop: true})
		row.Rounds, row.FalseEvictions = 1, 0
		wait.Within(t, 2*wait.Patience, "all clients on the majority, with one session each", func() bool {
			row.FalseEvictions += size - len(shown(all[1], "orders"))
			return fleet.At(1)+fleet.At(2) == size && all[1].Node.State().SessionCount() == size
		})
		if row.FalseEvictions > 0 {
			t.Errorf("the majority lacked instances %d times", row.FalseEvictions)
		}
		c.Heal()
		everywhere(c, "orders", whole...)
		row.Wrote(int(fleet.Calls.Load()), int(fleet.Acknowledged.Load()), 0)
		time.Sleep(15 * time.Second) // soon after an election, a connection that ends is taken for a reconnect
		fleet.Kill()
		everywhere(c, "orders")
		row.Immortals = 0
	})
}

// A needless reconnect fails the calls that are under way, and makes the Go SDK undo a deregistration.
func TestPartition_ANodeThatIsBackKeepsItsRemainingClients(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const size = 30
		c := cluster.Start(t, 3, longTTL)
		m := c.Members()[0]
		var clients []*grpcclient.Client
		for range size {
			clients = append(clients, dial(t, m))
		}
		connected := func() int { return len(slices.DeleteFunc(slices.Clone(clients), (*grpcclient.Client).Gone)) }
		c.Isolate(m, cluster.Fault{Reset: true})
		c.Until("the first client is sent away", func() bool { return connected() < size })
		c.Heal()
		time.Sleep(5 * time.Second) // sending all away takes 3 s
		if connected() == 0 {
			t.Errorf("all %d clients were sent away", size)
		}
	})
}

// A half-open connection kept its instances healthy for hours (alibaba/nacos #13261, #12095).
func TestClientLosesPower_ItsInstanceLeavesWithAPush(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		row := figures.Track(t, "gRPC client loses power")
		c := cluster.Start(t, 3, longTTL)
		addr, unplug := cable(t, address(c.Members()[0]))
		publish(t, connect(t, addr, nil), "orders", simclient.Instance{IP: "10.0.0.1"})
		everywhere(c, "orders", "10.0.0.1")
		subscriber := dial(t, c.Members()[1])
		subscriber.Subscribe("orders", "")
		unplug()
		took := wait.Within(t, 2*wait.Patience, "the removal", func() bool { return len(shown(c.Members()[1], "orders")) == 0 })
		subscriber.Told("orders")
		everywhere(c, "orders")
		row.Rounds, row.Immortals, row.Note = 1, 0, fmt.Sprintf("gone after %.1f s", took.Seconds())
	})
}

// cable carries one connection to target. After unplug it drops what the client sends and
// closes nothing.
func cable(t *testing.T, target string) (addr string, unplug func()) {
	l, errListen := sockets.Listen("tcp", "127.0.0.1:0")
	far, errDial := sockets.Dial(t.Context(), "tcp", target)
	if err := errors.Join(errListen, errDial); err != nil {
		t.Fatal(err)
	}
	var copying sync.WaitGroup
	t.Cleanup(func() { l.Close(); far.Close(); copying.Wait() })
	copying.Go(func() {
		near, err := l.Accept()
		if err != nil {
			return
		}
		defer near.Close()
		copying.Go(func() { _, _ = io.Copy(far, near) })
		_, _ = io.Copy(near, far)
	})
	return l.Addr().String(), func() { _ = far.SetWriteDeadline(time.Now()) }
}

// Thousands of hosts passed the message limit, or cost a copy for each subscriber (alibaba/nacos #7429).
// In virtual time, subscribers that share a few cores do not fall silent while they decode the lists.
func TestLargeService_ReachesEverySubscriber(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		size, subscribers := 1000, 2
		if cluster.LongForm() {
			size, subscribers = 5000, 100
		}
		c := cluster.Start(t, 1, nil)
		addr, hosts := address(c.Leader()), make([]simclient.Instance, 5000)
		for i := range hosts {
			hosts[i] = simclient.Instance{IP: "10.0.0.2", Port: i, Metadata: map[string]string{"pad": strings.Repeat("x", 300)}}
		}
		writer := connect(t, addr, nil)
		c.Until("the refusal of a batch that fits no log entry", func() bool {
			err := writer.Publish(t.Context(), "too-large", hosts[:3500]...)
			return err != nil && strings.Contains(err.Error(), "error 400") && strings.Contains(err.Error(), "limit")
		})
		for part := range slices.Chunk(hosts[:size], 1000) {
			publish(t, connect(t, addr, nil), "large", part...)
		}
		const changes = 20
		var current atomic.Int64
		for range subscribers {
			caughtUp := sync.OnceFunc(func() { current.Add(1) })
			list, err := connect(t, addr, func(list []simclient.Instance) {
				if len(list) == size+1 && list[0].Port == changes {
					caughtUp()
				}
			}).Subscribe(t.Context(), "large")
			if len(list) != size {
				t.Fatalf("a subscriber got %d of %d hosts: %v", len(list), size, err)
			}
		}
		for port := 1; port <= changes; port++ {
			publish(t, writer, "large", simclient.Instance{IP: "10.0.0.1", Port: port})
		}
		wait.Within(t, 4*wait.Patience, "the last list everywhere", func() bool { return current.Load() == int64(subscribers) },
			func() string {
				return fmt.Sprintf("%d have it; %+v", current.Load(), c.Leader().Node.GRPC().Roster().Status())
			})
	})
}

// Go and Python clients drop a list whose lastRefTime is not above the one that they have.
func TestClockSetBack_PushesStillMoveForward(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var back atomic.Int64
		c := cluster.Start(t, 1, func(o *server.Options) {
			o.WallClock = func() time.Time { return time.Now().Add(-time.Duration(back.Load())) }
		})
		subscriber, publisher := dial(t, c.Leader()), connect(t, address(c.Leader()), nil)
		last := subscriber.Subscribe("orders", "")["lastRefTime"].(float64)
		for _, ip := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
			publish(t, publisher, "orders", simclient.Instance{IP: ip})
			stamp := subscriber.Told("orders", ip)["lastRefTime"].(float64)
			if stamp <= last {
				t.Errorf("lastRefTime %.0f after %.0f", stamp, last)
			}
			last = stamp
			back.Add(int64(time.Hour))
		}
	})
}

// Clients outlive a cluster that loses its data, and compare the new cluster's lists with those that they have.
func TestNewCluster_AnUnknownServiceIsNewerThanEarlierLists(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		held := float64(time.Now().UnixMilli())
		time.Sleep(time.Second)
		c := cluster.Start(t, 3, nil)
		subscriber, publisher := dial(t, c.Leader()), connect(t, address(c.Leader()), nil)
		if first := subscriber.Subscribe("orders", "")["lastRefTime"].(float64); first <= held {
			t.Fatalf("lastRefTime %.0f after %.0f: the client keeps the lost cluster's instances", first, held)
		}

		time.Sleep(5 * time.Second) // until the members have their records
		empty := subscriber.Subscribe("orders", "")["lastRefTime"].(float64)
		publish(t, publisher, "stock", simclient.Instance{IP: "10.0.0.2"})
		for _, m := range c.Members() {
			if stamp := dial(t, m).Subscribe("orders", "")["lastRefTime"].(float64); stamp < empty {
				t.Errorf("%s has lastRefTime %.0f after a write to another service, want at least %.0f", m.ID, stamp, empty)
			}
		}

		publish(t, publisher, "orders", simclient.Instance{IP: "10.0.0.1"})
		if stamp := subscriber.Told("orders", "10.0.0.1")["lastRefTime"].(float64); stamp <= empty {
			t.Errorf("lastRefTime %.0f after %.0f: the client drops the first instance", stamp, empty)
		}
	})
}
