package transport

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// A leader repeats an append when it has lost the response.
func TestAppend_ThatBeginsInTheFollowersSnapshotIsAccepted(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		leader, follower := startPair(t, 700*time.Millisecond)
		write := func() {
			for range 5 {
				if err := leader.raft.Apply([]byte("entry"), 0).Error(); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Second)
		}
		write()
		config := follower.raft.ReloadableConfig()
		config.TrailingLogs = 0
		if err := errors.Join(follower.raft.ReloadConfig(config), follower.raft.Snapshot().Error()); err != nil {
			t.Fatal(err)
		}
		snapshot, term := follower.raft.LastIndex(), leader.raft.CurrentTerm()
		follower.snapshot.Store(snapshot)
		write()

		for _, span := range [][2]uint64{{snapshot, 2}, {snapshot, 0}, {snapshot - 2, 4}, {snapshot - 3, 1}} {
			req := &raft.AppendEntriesRequest{
				RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader.local.ID()), Addr: []byte("a")},
				Term:      term, PrevLogEntry: span[0], PrevLogTerm: term, LeaderCommitIndex: leader.raft.CommitIndex(),
			}
			for i := range span[1] {
				req.Entries = append(req.Entries, &raft.Log{Index: span[0] + 1 + i, Term: term, Data: []byte("entry")})
			}
			var resp raft.AppendEntriesResponse
			err := leader.transport.NetworkTransport.AppendEntries(follower.local.ID(), "b", req, &resp)
			if err != nil || !resp.Success || follower.raft.LastIndex() != snapshot+5 {
				t.Errorf("%d entries after %d, snapshot at %d: %+v, %v", span[1], span[0], snapshot, resp, err)
			}
		}
		write()
		if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
			t.Errorf("the follower has applied %d of %d entries", got, want)
		}
	})
}
