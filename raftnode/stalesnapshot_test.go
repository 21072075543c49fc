package raftnode

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// TestStaleSnapshot_TakesNothingBack: a follower that had caught up installed an older snapshot,
// lost what it had applied since, and did not become ready on an idle cluster.
func TestStaleSnapshot_TakesNothingBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		l := c.leader()
		leader, follower := c.nodes[l], c.nodes[c.follower()]
		c.fill(l, 0, 10, 0)
		var taken raft.SnapshotFuture
		wait.Until(t, "snapshot", func() bool { taken = leader.local.Raft().Snapshot(); return taken.Error() == nil })
		meta, data, err := taken.Open()
		if err != nil {
			t.Fatal(err)
		}
		defer data.Close()
		c.fill(l, 10, 11, 0)
		wait.Until(t, "later write on the follower", func() bool { return follower.fsm.times(instance(10)) > 0 })

		var answer raft.InstallSnapshotResponse
		err = leader.core.transport.InstallSnapshot(follower.local.ID(), raft.ServerAddress(follower.opts.PeerAddr),
			&raft.InstallSnapshotRequest{
				RPCHeader:       raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax},
				SnapshotVersion: meta.Version, Term: follower.local.Raft().CurrentTerm(),
				LastLogIndex: meta.Index, LastLogTerm: meta.Term, Size: meta.Size,
				Configuration: raft.EncodeConfiguration(meta.Configuration), ConfigurationIndex: meta.ConfigurationIndex,
			}, &answer, data)
		if err != nil || !answer.Success {
			t.Fatalf("answer %+v, %v", answer, err)
		}
		if follower.fsm.times(instance(10)) == 0 {
			t.Error("the write after the snapshot is gone")
		}
	})
}
