// Package grpc tests clients of Nacos 2.x and 3.x over gRPC against clusters of three nodes
// in one process.
package grpc

import (
	"slices"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// dial is a client of a node.
func dial(t *testing.T, m *cluster.Member) *grpcclient.Client {
	t.Helper()
	return grpcclient.Dial(t, m.Node.GRPC().Addr().String())
}

// shown are the ips of a service on a node, in order.
func shown(m *cluster.Member, service string) []string {
	ips := []string{}
	if s := m.Node.State().Service(registry.NewServiceKey("", "", service)); s != nil {
		for _, in := range s.Instances() {
			ips = append(ips, in.IP)
		}
	}
	return ips
}

// everywhere waits until all running nodes show these ips.
func everywhere(c *cluster.Cluster, service string, ips ...string) {
	c.Until("the same list on all nodes", func() bool {
		for _, m := range c.Running() {
			if !slices.Equal(shown(m, service), ips) {
				return false
			}
		}
		return true
	})
}

// follower is a node that does not lead.
func follower(c *cluster.Cluster) *cluster.Member {
	for _, m := range c.Running() {
		if _, _, self := m.Node.Raft().Leader(); !self {
			return m
		}
	}
	return nil
}

// levelled waits until the cluster takes sessions: the leader has asked all members.
func levelled(c *cluster.Cluster) {
	c.Until("sessions are allowed", func() bool {
		for _, m := range c.Running() {
			if m.Node.State().FeatureLevel() < command.LevelOperations {
				return false
			}
		}
		return true
	})
}
