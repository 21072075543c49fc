package transport

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestReplication_BoundsAppendsInBytes(t *testing.T) {
	for name, away := range map[string]bool{"in a pipeline": false, "while catching up": true} {
		memnet.Test(t, func(t *testing.T) {
			leader, follower := startPair(t, 700*time.Millisecond)
			if away {
				leader.cut()
			}
			var last raft.ApplyFuture
			for data := make([]byte, maxAppendBytes/3); leader.raft.LastIndex() < 10; {
				for range 4 {
					last = leader.raft.Apply(data, 0)
				}
				if err := last.Error(); err != nil {
					t.Fatal(err)
				}
			}
			leader.down.Store(false)
			time.Sleep(2 * time.Second)
			if got, want := follower.raft.AppliedIndex(), last.Index(); got != want {
				t.Errorf("%s: the follower has applied %d of %d entries", name, got, want)
			}
			if got := follower.largest.Load(); got > maxAppendBytes {
				t.Errorf("%s: an append had %d bytes", name, got)
			}
		})
	}
}

func TestSplitAppend_ChainsThePartsAndCommitsNothingBeyondThem(t *testing.T) {
	req := &raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 9, PrevLogTerm: 1, LeaderCommitIndex: 12}
	for i, size := range []int{maxAppendBytes + 1, 1, maxAppendBytes - 1, 1} {
		req.Entries = append(req.Entries, &raft.Log{Index: uint64(10 + i), Term: uint64(2 + i/2), Data: make([]byte, size)})
	}
	type shape struct{ prev, prevTerm, entries, commit uint64 }
	want := []shape{{9, 1, 1, 10}, {10, 2, 2, 12}, {12, 3, 1, 12}}
	parts := splitAppend(req)
	if len(parts) != len(want) {
		t.Fatalf("%d parts, want %d", len(parts), len(want))
	}
	for i, p := range parts {
		if got := (shape{p.PrevLogEntry, p.PrevLogTerm, uint64(len(p.Entries)), p.LeaderCommitIndex}); got != want[i] {
			t.Errorf("part %d is %+v, want %+v", i, got, want[i])
		}
	}
	if splitAppend(parts[0]) != nil {
		t.Error("a single entry is split")
	}
}
