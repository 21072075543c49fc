package client_test

import (
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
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

func setResponses(of *cluster.Member, l memnet.Link) {
	memnet.Current().SetLink(netip.MustParseAddrPort(of.Node.GRPC().Addr().String()).Addr(), steeredHost, l)
}

func expectHealthyFor(t *testing.T, at *cluster.Member, want int, d time.Duration) {
	t.Helper()
	for began := time.Now(); time.Since(began) < d; time.Sleep(50 * time.Millisecond) {
		if got := at.Healthy("orders"); got != want {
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
		setResponses(old, memnet.Link{Drop: true})
		defer setResponses(old, memnet.Link{})
		setResponses(next, memnet.Link{Delay: 100 * time.Millisecond})
		r.Disabled = true
		done := make(chan error, 1)
		go func() { done <- c.Update(t.Context(), r) }()
		nodes.Until("the effect of the update", func() bool { return witness.Healthy("orders") == 0 })
		expectHealthyFor(t, witness, 0, 8*time.Second)
		must(t, <-done)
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
		setResponses(old, memnet.Link{Drop: true})
		time.Sleep(5 * time.Second)
		setResponses(old, memnet.Link{})
		expectHealthyFor(t, witness, 1, 15*time.Second)

		c.next.Store(witness)
		nodes.Heal()
		nodes.Until("the end of the old connection", func() bool { return len(old.Node.GRPC().Roster().Connections("")) == 0 })
		expectHealthyFor(t, witness, 1, time.Second)
	})
}
