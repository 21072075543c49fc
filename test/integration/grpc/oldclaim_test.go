package grpc

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// A client has left a lost node, disables its instance and exits, all before the verdict on its old claim.
func TestSessions_AnExitDoesNotShowTheClaimOnALostNode(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		register := func(m *cluster.Member, enabled bool) *grpcclient.Client {
			c, body := dial(t, m), grpcclient.InstanceBody("pay", "registerInstance", "10.0.0.9", 80)
			body["instance"].(grpcclient.Object)["enabled"] = enabled
			c.OK("InstanceRequest", body)
			return c
		}
		lost := s.Followers()[0]
		register(lost, true)
		time.Sleep(15 * time.Second)
		lost.Kill()
		register(s.via, false).Close()
		for i := range 300 {
			time.Sleep(10 * time.Millisecond)
			if s.via.Healthy("pay") > 0 {
				t.Fatalf("the instance is available again after %d ms", 10*i)
			}
		}
		if got := s.via.Detail("pay", "10.0.0.9", 80); strings.Contains(got, "weight") {
			t.Errorf("the instance is still registered: %s", got)
		}
	})
}
