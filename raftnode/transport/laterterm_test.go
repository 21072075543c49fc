package transport

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestAppend_WithAnEntryOfALaterTermIsRefused(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		leader, follower := startPair(t, 700*time.Millisecond)
		time.Sleep(time.Second)
		last, term := follower.raft.LastIndex(), leader.raft.CurrentTerm()
		req := &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader.local.ID()), Addr: []byte("a")},
			Term:      term, PrevLogEntry: last, PrevLogTerm: term,
			Entries: []*raft.Log{{Index: last + 1, Term: term + 1, Type: raft.LogNoop}},
		}
		var resp raft.AppendEntriesResponse
		err := leader.transport.NetworkTransport.AppendEntries(follower.local.ID(), "b", req, &resp)
		if err == nil || follower.raft.LastIndex() != last {
			t.Fatalf("a follower in term %d has stored an entry of term %d: %+v, %v", follower.raft.CurrentTerm(), term+1, resp, err)
		}
		if err := leader.raft.Apply([]byte("entry"), 0).Error(); err != nil {
			t.Errorf("the next write: %v", err)
		}
	})
}
