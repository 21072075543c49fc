package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// toldRaft plays the Raft that news hands calls to.
type toldRaft struct {
	t  *testing.T
	in chan raft.RPC
	n  *commitNotifier
}

func newToldRaft(t *testing.T) *toldRaft {
	f := &toldRaft{t: t, in: make(chan raft.RPC)}
	f.n = newCommitNotifier(f.in, interceptNothing, func(e EntryID) (*raft.AppendEntriesRequest, time.Duration) {
		return &raft.AppendEntriesRequest{Term: e.Term, PrevLogEntry: e.Index, PrevLogTerm: e.Term, LeaderCommitIndex: e.Index}, time.Minute
	})
	t.Cleanup(f.n.close)
	return f
}

// arrive lets an append of one entry come from the leader.
func (f *toldRaft) arrive(e EntryID) {
	f.t.Helper()
	rpc := raft.RPC{Command: &raft.AppendEntriesRequest{Term: e.Term, Entries: []*raft.Log{{Index: e.Index, Term: e.Term}}}}
	synctest.Wait()
	select {
	case f.in <- rpc:
	default:
		f.t.Fatal("what arrives is not taken")
	}
}

// next is what Raft takes next: an entry, or the news of one.
func (f *toldRaft) next() (e EntryID, isNews bool) {
	f.t.Helper()
	synctest.Wait()
	select {
	case rpc := <-f.n.out:
		req := rpc.Command.(*raft.AppendEntriesRequest)
		if len(req.Entries) > 0 {
			return EntryID{req.Entries[0].Index, req.Entries[0].Term}, false
		}
		return EntryID{req.LeaderCommitIndex, req.Term}, true
	default:
		f.t.Fatal("nothing is handed on")
	}
	return EntryID{}, false
}

func (f *toldRaft) wantNext(e EntryID, isNews bool) {
	f.t.Helper()
	if got, news := f.next(); got != e || news != isNews {
		f.t.Fatalf("handed on %v, news %v; want %v, %v", got, news, e, isNews)
	}
}

func TestNews_FollowTheEntryTheyTellOf(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		f := newToldRaft(t)
		f.n.notify(EntryID{8, 2}) // the answer was faster than the append
		f.arrive(EntryID{7, 2})
		f.wantNext(EntryID{7, 2}, false)
		f.arrive(EntryID{8, 2})
		f.wantNext(EntryID{8, 2}, false)
		f.wantNext(EntryID{8, 2}, true)
		f.arrive(EntryID{9, 2})
		f.wantNext(EntryID{9, 2}, false)
		f.n.notify(EntryID{9, 2}) // the append was faster
		f.wantNext(EntryID{9, 2}, true)
	})
}

func TestNews_AreToldOnceAndTheNewestOnly(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		f := newToldRaft(t)
		f.arrive(EntryID{9, 3})
		for _, e := range []EntryID{{7, 3}, {9, 3}, {8, 3}, {99, 2}} {
			f.n.notify(e) // Raft takes nothing meanwhile
		}
		f.wantNext(EntryID{9, 3}, false)
		f.wantNext(EntryID{9, 3}, true)
		f.arrive(EntryID{10, 3})
		f.wantNext(EntryID{10, 3}, false)
		f.arrive(EntryID{11, 3})
		f.wantNext(EntryID{11, 3}, false)
	})
}

func TestNews_OfALaterTermWaitForItsEntries(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		f := newToldRaft(t)
		f.arrive(EntryID{9, 3})
		f.wantNext(EntryID{9, 3}, false)
		f.n.notify(EntryID{6, 4}) // our 9 of term 3 are to be replaced
		f.arrive(EntryID{5, 3})
		f.wantNext(EntryID{5, 3}, false)
		f.arrive(EntryID{6, 4})
		f.wantNext(EntryID{6, 4}, false)
		f.wantNext(EntryID{6, 4}, true)
	})
}

func TestNews_EndWhileRaftTakesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		f := newToldRaft(t)
		f.arrive(EntryID{9, 3})
		f.n.close()
		f.n.close()
	})
}

func interceptNothing(raft.RPC) bool { return false }
