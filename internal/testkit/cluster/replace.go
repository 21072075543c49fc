package cluster

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/raftnode"
)

// Replace does at once what the election timeout does after a leader was cut off: the leader steps
// down and another node is elected. It lets a test of elections use StartCalm, so that pauses of
// the machine neither start elections nor keep them from ending. old must be isolated.
func (c *Cluster) Replace(old *Member) {
	c.t.Helper()
	deposed := old.Node.Raft()
	term := deposed.Status().Term
	// A leader that campaigns steps down, and cannot win while it is isolated.
	c.Until(old.ID+" in a later term", func() bool {
		return deposed.Status().Term > term || !raftnode.Campaign(c.t.Context(), deposed)
	})
	// Such a candidate follows only a leader of a later term than its own, which may take two elections.
	others := c.Others(old)
	c.Until("successor of "+old.ID, func() bool {
		if slices.ContainsFunc(others, func(m *Member) bool {
			status := m.Node.Raft().Status()
			return status.State == "Leader" && status.Term > deposed.Status().Term
		}) {
			return true
		}
		best := slices.MaxFunc(others, func(a, b *Member) int {
			return cmp.Compare(a.Node.Raft().Status().LastIndex, b.Node.Raft().Status().LastIndex)
		}).Node.Raft()
		if best.Status().State != "Candidate" {
			raftnode.Campaign(c.t.Context(), best)
		}
		return false
	})
}
