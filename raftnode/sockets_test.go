package raftnode

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// calmElection is for tests in real time: no busy machine stands still for so long.
const calmElection = 5 * time.Second

// startOnSockets starts three nodes over loopback TCP in real time, for benchmarks and for what a virtual
// clock cannot show. Their links cannot be cut.
func startOnSockets(tb testing.TB, election time.Duration) *testCluster {
	tb.Helper()
	join := []string{freeport.FreeAddress(tb), freeport.FreeAddress(tb), freeport.FreeAddress(tb)}
	c := newTestCluster(tb, len(join), func(i int, o *Options) {
		o.PeerAddr, o.Join, o.Listen, o.Dial = join[i], join, nil, nil
		o.ElectionTimeout, o.WriteTimeout = election, wait.Patience
	})
	for i := range c.nodes {
		c.start(i)
	}
	var founder *testNode
	wait.Until(tb, "cluster that can elect", func() bool {
		for _, n := range c.nodes {
			if n.local.Raft() == nil {
				return false
			}
			if len(n.local.Servers()) == len(c.nodes) {
				founder = n
			}
		}
		return founder != nil
	})
	if leader, _ := founder.local.Raft().LeaderWithID(); leader == "" {
		Campaign(tb.Context(), founder.Node) // saves up to two election timeouts
	}
	c.waitFormed()
	return c
}
