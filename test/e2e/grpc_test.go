package e2e

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// After repeated faults fewer instances came back than before, because calls were acknowledged
// on connections that were being closed (nacos-sdk-go #587, alibaba/nacos #7219).
func TestGRPCFleet_OutlivesKillsAndRestartsAndTheDeadLeave(t *testing.T) {
	t.Parallel()
	row := figures.Track(t, "gRPC fleet, nodes killed and restarted")
	row.FalseEvictions = 0
	c, size := nodes.New(t, binary, 3), either(30, 2000)
	var addrs []string
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		addrs = append(addrs, n.GRPC)
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	fleet, orphans := grpcclient.StartFleet(t, "fleet", size, addrs...), grpcclient.StartFleet(t, "orphans", 3, addrs...)
	c.Until("all published", func() bool { return allList(c, "fleet", size) && allList(c, "orphans", 3) })
	// whole counts what a node lacks, and is true once every client has published again.
	whole := func() bool {
		for _, n := range c.Nodes() {
			if hosts, err := n.List("fleet"); err == nil {
				row.FalseEvictions += size - len(hosts)
			}
		}
		return fleet.Published() == size
	}
	for row.Rounds = 0; row.Rounds < either(3, 12); row.Rounds++ {
		victim, signal := c.Leader(), syscall.SIGKILL
		if row.Rounds > 0 {
			victim, signal = c.Nodes()[row.Rounds%3], []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM}[row.Rounds%2]
		}
		victim.Signal(signal)
		c.Until("the clients of "+victim.ID+" elsewhere", func() bool {
			return whole() && !victim.Running() && fleet.At(slices.Index(c.Nodes(), victim)) == 0
		})
		victim.Start()
		c.WaitReady(victim)
	}
	restartAll(c, orphans.Kill)
	// The orphans leave with the TTL of all sessions from before, so the fleet now stands on its new ones.
	c.Within(3*wait.Patience, "clients that died with their nodes gone", func() bool {
		pass(250 * time.Millisecond)
		return whole() && allList(c, "orphans", 0)
	})
	c.Until("the whole fleet on every node", func() bool { return allList(c, "fleet", size) })
	row.Wrote(int(fleet.Calls.Load()), int(fleet.Acknowledged.Load()), 0)
	fleet.Kill()
	c.Within(2*wait.Patience, "the killed fleet gone", func() bool { return allList(c, "fleet", 0) })
	row.Immortals = 0
	if row.FalseEvictions != 0 {
		t.Errorf("lists lacked instances of living clients %d times", row.FalseEvictions)
	}
}

// restartAll kills all nodes, calls meanwhile, and starts them again.
func restartAll(c *nodes.Cluster, meanwhile func()) {
	for _, n := range c.Nodes() {
		n.Kill()
	}
	meanwhile()
	for _, n := range c.Nodes() {
		n.Start()
	}
}

// allList reports whether every node lists that many instances of a service.
func allList(c *nodes.Cluster, service string, want int) bool {
	return !slices.ContainsFunc(c.Nodes(), func(n *nodes.Node) bool {
		hosts, err := n.List(service)
		return err != nil || len(hosts) != want
	})
}
