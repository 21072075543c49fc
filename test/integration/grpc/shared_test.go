package grpc

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

var sharedKey = registry.Address{Cluster: "DEFAULT", IP: "10.0.0.9", Port: 80}.In(registry.NewServiceKey("", "", "pay"))

// replicas are connections to all nodes that register one address, the newest first.
func (s *shop) replicas(count int) (all []*grpcclient.Client) {
	for i := range count {
		c := dial(s.t, s.Members()[i%3])
		c.OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "10.0.0.9", 80))
		all = append(all, c)
	}
	time.Sleep(5 * time.Second)
	slices.Reverse(all)
	return all
}

func (s *shop) wantShared(want int, when string) {
	s.t.Helper()
	if got := s.via.Healthy("pay"); got != want {
		s.t.Fatalf("%s, %d instances are listed, want %d", when, got, want)
	}
}

func TestSharedAddress_ReturnsWhileAClientIsConnected(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		all := s.replicas(40)
		for _, c := range all[:39] {
			c.Close()
		}
		time.Sleep(time.Second)
		s.wantShared(1, "with the oldest replica left")
		all[39].Close()
		time.Sleep(time.Second)
		s.wantShared(0, "without a replica")
	})
}

func TestSharedAddress_HasNoGapInAScaleDown(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		for _, c := range s.replicas(25) {
			s.wantShared(1, "during the scale-down")
			time.Sleep(200 * time.Millisecond)
			c.OK("InstanceRequest", grpcclient.InstanceBody("pay", "deregisterInstance", "10.0.0.9", 80))
		}
		time.Sleep(5 * time.Second)
		s.wantShared(0, "after the last deregistration")
	})
}

func TestSharedAddress_RestsAndStaysRemovedByAnOperator(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		s.replicas(20)
		before := s.via.Node.State().Instance(sharedKey).Generation
		time.Sleep(5 * time.Second)
		if s.via.Node.State().Instance(sharedKey).Generation != before {
			t.Error("the replicas go on displacing each other")
		}
		native[apiv1.Result](t, s.via, http.MethodDelete, "/instance?service=pay&ip=10.0.0.9&port=80", "")
		time.Sleep(5 * time.Second)
		s.wantShared(0, "after an operator's removal")
	})
}

func TestSharedAddress_ARefillThatIsHeldUpDoesNotUndoARemoval(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		slow := s.Followers()[0]
		s.via = s.Leader()
		var all []*grpcclient.Client
		for _, m := range append([]*cluster.Member{slow}, slices.Repeat([]*cluster.Member{s.via}, 9)...) {
			c := dial(t, m)
			c.OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "10.0.0.9", 80))
			all = append(all, c)
		}
		time.Sleep(5 * time.Second)
		s.Link(slow, s.via, cluster.Fault{Delay: 600 * time.Millisecond})
		for _, c := range all[2:] {
			c.Close()
		}
		s.Until("the claims have ended", func() bool { return slow.Node.State().WaitingClaims(sharedKey) == 0 })
		time.Sleep(300 * time.Millisecond)
		native[apiv1.Result](t, s.via, http.MethodDelete, "/instance?service=pay&ip=10.0.0.9&port=80", "")
		time.Sleep(10 * time.Second)
		s.wantShared(0, "after an operator's removal")
	})
}
