package consensus

import (
	"context"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// A new cluster of one version is at its feature level at once, and sessions publish
// through every node.
func TestFeatureLevel_NewClusterPublishesSessions(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		c.Until("level of sessions on all nodes", func() bool {
			for _, m := range c.Members() {
				if m.Node.State().FeatureLevel() < command.MinServingLevel {
					return false
				}
			}
			return true
		})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		service := registry.NewServiceKey("", "", "orders")
		for i, m := range c.Members() {
			spec := registry.Spec{Ephemeral: true, Enabled: true, Healthy: true, Weight: 1}
			spec.Address = registry.Address{Cluster: registry.DefaultCluster, IP: "10.0.0.1", Port: uint16(80 + i)}
			_, err := m.Node.Raft().Propose(ctx, command.SessionPublish{
				Session: registry.SessionInfo{ID: "connection-" + m.ID, Node: m.ID, Epoch: 1}, Service: service,
				Specs: []registry.Spec{spec},
			})
			if err != nil {
				t.Fatalf("publish through %s: %v", m.ID, err)
			}
		}
		c.Until("three sessions and instances on all nodes", func() bool {
			for _, m := range c.Members() {
				svc := m.Node.State().Service(service)
				if svc == nil || svc.Len() != 3 || m.Node.State().SessionCount() != 3 {
					return false
				}
			}
			return true
		})
	})
}
