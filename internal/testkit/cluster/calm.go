package cluster

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// Election timeouts in real time. An ordinary pause of a busy machine exceeds the first, but not the second.
const (
	briskElection = 300 * time.Millisecond
	calmElection  = 5 * time.Second
)

// virtual reports whether the caller runs inside memnet.Test.
func virtual() bool { return memnet.Current() != nil }

// Start makes a cluster of n nodes and waits until all are ready. tweak, if not nil,
// changes each node's options. The cluster is stopped when the test ends, which fails it if
// goroutines or descriptors are left then; so no two of a process's tests may run at once.
//
// In real time the cluster replaces a lost leader quickly, and on a busy machine may do so at any time.
func Start(t testing.TB, n int, tweak func(*server.Options)) *Cluster {
	t.Helper()
	return start(t, n, briskElection, tweak)
}

// StartCalm is Start for tests whose subject is not elections: the leader stays until the test
// stops it or cuts it off. Noticing such a cut takes five to ten seconds. In virtual time it is Start.
func StartCalm(t testing.TB, n int, tweak func(*server.Options)) *Cluster {
	t.Helper()
	return start(t, n, calmElection, tweak)
}

// Idle is a tweak for tests that let minutes of virtual time pass under one leader. Most of their cost is Raft's heartbeats
// and empty appends, so it makes those rarer. The long form keeps the defaults.
func Idle(o *server.Options) {
	if !LongForm() {
		o.ElectionTimeout, o.CommitTimeout = 3*time.Second, 500*time.Millisecond
	}
}

// hurryElection lets the running node with the longest log campaign, unless there is a leader or a
// candidate. It reports false while a node has not started Raft.
func (c *Cluster) hurryElection() (done bool) {
	var best *raftnode.Node
	for _, m := range c.Running() {
		node := m.Node.Raft()
		status := node.Status()
		switch {
		case status.State == "Leader" || status.State == "Candidate":
			return true
		case status.State != "Follower":
			return false
		case best == nil || status.LastIndex > best.Status().LastIndex:
			best = node
		}
	}
	return best == nil || raftnode.Campaign(c.t.Context(), best)
}
