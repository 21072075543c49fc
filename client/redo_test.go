package client_test

import (
	"context"
	"errors"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// steered is a client whose new gRPC connections go where the test says.
type steered struct {
	*client.Client
	next atomic.Pointer[cluster.Member]
}

var steeredHost = netip.MustParseAddr("127.0.2.1")

func steer(t *testing.T, nodes *cluster.Cluster, first *cluster.Member) *steered {
	memnet.Current().SetOrigin(steeredHost)
	s := new(steered)
	s.next.Store(first)
	s.Client = targetOf(nodes).client(t, func(o *client.Options) {
		o.Namespace, o.Protocol, o.Timeout, o.AttemptTimeout = "", client.GRPC, 0, 0
		o.GRPCAddr = func(string) string { return s.next.Load().Node.GRPC().Addr().String() }
	})
	return s
}

// setResponses sets the link from all nodes, which share a host.
func setResponses(l memnet.Link) {
	memnet.Current().SetLink(netip.MustParseAddr("127.0.0.1"), steeredHost, l)
}

func expectListedFor(t *testing.T, at *cluster.Member, want int, d time.Duration) {
	t.Helper()
	for began := time.Now(); time.Since(began) < d; time.Sleep(50 * time.Millisecond) {
		got := 0
		for _, in := range at.Node.State().Service(registry.NewServiceKey("", "", "orders")).Instances() {
			if in.Enabled {
				got++
			}
		}
		if got != want {
			t.Fatalf("after %v, %d instances are listed, want %d", time.Since(began), got, want)
		}
	}
}

// An application takes itself out of traffic, and gets no response.
func TestRedo_DoesNotTakeBackAnUpdate(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 3, nil)
		old, next, witness := nodes.Followers()[0], nodes.Followers()[1], nodes.Leader()
		c, r := steer(t, nodes, old), instances("orders", 1)[0]
		must(t, c.Register(t.Context(), r))
		c.next.Store(next)
		setResponses(memnet.Link{Drop: true})
		r.Disabled = true
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := c.Update(impatient, r); !errors.Is(err, client.ErrPending) {
			t.Fatalf("the update gave %v", err)
		}
		setResponses(memnet.Link{Reset: true})
		setResponses(memnet.Link{Delay: 100 * time.Millisecond})
		expectListedFor(t, witness, 0, 15*time.Second)
	})
}

// One slow health check sends the client to a node that is cut off.
func TestRedo_KeepsTheOldConnectionUntilTheInstancesHaveMoved(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 3, nil)
		old, cutOff, witness := nodes.Followers()[0], nodes.Followers()[1], nodes.Leader()
		c := steer(t, nodes, old)
		must(t, c.Register(t.Context(), instances("orders", 1)[0]))
		c.next.Store(cutOff)
		time.Sleep(4500 * time.Millisecond)
		nodes.Isolate(cutOff, cluster.Fault{Drop: true})
		setResponses(memnet.Link{Drop: true})
		time.Sleep(5 * time.Second)
		setResponses(memnet.Link{})
		expectListedFor(t, witness, 1, 15*time.Second)

		c.next.Store(witness)
		nodes.Heal()
		nodes.Until("the end of the old connection", func() bool { return len(old.Node.GRPC().Roster().Connections("")) == 0 })
		expectListedFor(t, witness, 1, time.Second)
	})
}
