package leases

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// TestSessions_OfLostNodesAndEarlierStartsAreClosedOthersStay: over the real log and the real
// peer port, with the shortest TTL.
func TestSessions_OfLostNodesAndEarlierStartsAreClosedOthersStay(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		// A gRPC port would report these sessions as having no connection, and they would expire.
		c := cluster.Start(t, 3, func(o *server.Options) { o.SessionTTL, o.GRPCAddr = 10*time.Second, "off" })
		nodes := c.Members()
		c.Until("sessions are known to all", func() bool {
			for _, m := range nodes {
				if m.Node.State().FeatureLevel() < 2 {
					return false
				}
			}
			return true
		})
		publish := func(id, node string, epoch uint64, port uint16) {
			t.Helper()
			_, err := nodes[0].Node.Raft().Propose(t.Context(), command.SessionPublish{
				Session: registry.SessionInfo{ID: id, Node: node, Epoch: epoch}, Service: registry.NewServiceKey("", "", "orders"),
				Specs: []registry.Spec{{
					Address: registry.Address{Cluster: registry.DefaultCluster, IP: "10.0.0.1", Port: port}, Ephemeral: true,
					Enabled: true, Healthy: true, Weight: 1, Metadata: registry.NewMetadata(nil),
				}},
			})
			if err != nil {
				t.Fatalf("publish %s: %v", id, err)
			}
		}
		there := func(id string) bool { _, found := nodes[0].Node.State().Session(id); return found }
		began := time.Now()
		publish("lost", "a-node-that-is-gone", 1, 1)
		publish("earlier", nodes[1].ID, 1, 2)
		for i, m := range nodes {
			publish("living-"+m.ID, m.ID, m.Node.Epoch(), uint16(10+i))
		}
		c.Until("the sessions of the lost node and of an earlier start are closed", func() bool { return !there("lost") && !there("earlier") })
		if took := time.Since(began); took < 9*time.Second {
			t.Errorf("closed after %s, before the TTL was over", took)
		}
		for _, m := range nodes {
			if !there("living-" + m.ID) {
				t.Errorf("the session of %s, which lives, was closed", m.ID)
			}
		}
		if n := nodes[0].Node.State().Service(registry.NewServiceKey("", "", "orders")).Len(); n != 3 {
			t.Errorf("%d instances, want the 3 of the living", n)
		}
	})
}
