package cluster

import "time"

// Leader waits for a running node that says it leads.
func (c *Cluster) Leader() *Member {
	c.t.Helper()
	return c.AwaitOther(nil)
}

// AwaitOther waits until another node than old leads, and returns it. While old is cut off
// it may say that it leads too.
func (c *Cluster) AwaitOther(old *Member) *Member {
	c.t.Helper()
	var leader *Member
	c.Until("a leader", func() bool {
		for _, m := range c.Running() {
			if _, _, self := m.Node.Raft().Leader(); self && m != old {
				leader = m
				return true
			}
		}
		return false
	})
	return leader
}

// Agreed waits until all running nodes name the same leader, and returns it.
func (c *Cluster) Agreed() *Member {
	c.t.Helper()
	var leader *Member
	c.Until("one leader for all", func() bool {
		leader = c.Leader()
		for _, m := range c.Running() {
			if id, _, _ := m.Node.Raft().Leader(); id != leader.ID {
				return false
			}
		}
		return true
	})
	return leader
}

// Followers are the running nodes other than the leader.
func (c *Cluster) Followers() []*Member {
	c.t.Helper()
	leader := c.Leader()
	var rest []*Member
	for _, m := range c.Running() {
		if m != leader {
			rest = append(rest, m)
		}
	}
	return rest
}

// Others are all members but one, whoever leads by now.
func (c *Cluster) Others(but *Member) []*Member {
	var rest []*Member
	for _, m := range c.nodes {
		if m != but {
			rest = append(rest, m)
		}
	}
	return rest
}

// ElectionTimeout is that of the members.
func (c *Cluster) ElectionTimeout() time.Duration { return c.election }
