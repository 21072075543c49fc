package raftnode

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// TestForwardedWrite_DoesNotWaitForTheNextAppend lets Raft tell followers of a commit so
// late that a client of a follower would hear nothing within its time.
func TestForwardedWrite_DoesNotWaitForTheNextAppend(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, o *Options) {
			o.ElectionTimeout, o.CommitTimeout, o.WriteTimeout = 8*time.Second, 4*time.Second, 3900*time.Millisecond
		})
		follower := c.nodes[c.follower()]
		for i := range 3 {
			result, err := follower.Propose(context.Background(), instance(i))
			if err != nil {
				t.Fatalf("write %d: %v", i, err)
			}
			if got := follower.fsm.Applied(); got < result.Index {
				t.Errorf("answered with index %d, applied here up to %d", result.Index, got)
			}
		}
	})
}

// TestNews_OfAnEntryThatThisLogDoesNotHaveChangeNothing tells a follower of entries that
// are not in its log under that name: Raft refuses, commits nothing and follows on.
func TestNews_OfAnEntryThatThisLogDoesNotHaveChangeNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		follower := c.nodes[c.follower()]
		if _, err := follower.Propose(context.Background(), instance(0)); err != nil {
			t.Fatal(err)
		}
		r := follower.local.Raft()
		last, term := r.LastIndex(), r.CurrentTerm()
		for _, req := range []*raft.AppendEntriesRequest{
			{Term: term, PrevLogEntry: last + 5, PrevLogTerm: term, LeaderCommitIndex: last + 5},
			{Term: term, PrevLogEntry: last, PrevLogTerm: term - 1, LeaderCommitIndex: last + 5},
			{Term: term - 1, PrevLogEntry: last, PrevLogTerm: term - 1, LeaderCommitIndex: last + 5},
		} {
			address, id := r.LeaderWithID()
			req.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(address)}
			answer := make(chan raft.RPCResponse, 1)
			follower.core.transport.Deliver(raft.RPC{Command: req, RespChan: answer})
			if resp := (<-answer).Response.(*raft.AppendEntriesResponse); resp.Success {
				t.Errorf("%+v is taken", req)
			}
		}
		if got := r.CommitIndex(); got > last {
			t.Errorf("commit index %d, the log ended at %d", got, last)
		}
		if _, err := follower.Propose(context.Background(), instance(1)); err != nil {
			t.Errorf("afterwards: %v", err)
		}
	})
}
