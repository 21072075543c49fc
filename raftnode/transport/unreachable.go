package transport

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// holdPoll is how often a held failure checks whether replication to its peer is still wanted.
	holdPoll = 50 * time.Millisecond
	// maxHold bounds the time for which one failure is held.
	maxHold = time.Minute
)

// unreachable holds back the failures of replication to a peer until it responds to a heartbeat.
//
// Raft sleeps after each failure, twice as long as before and up to 10 s, and a heartbeat that
// succeeds does not end the sleep. A follower that returned would hear its leader, look healthy
// and serve old lists for that long. With few failures the sleep stays short.
type unreachable struct {
	mu sync.Mutex
	// waiting has, for each peer with a held failure, a channel that its next response closes.
	waiting map[raft.ServerID]chan struct{}
}

func isHeartbeat(req *raft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && req.LeaderCommitIndex == 0 && len(req.Entries) == 0
}

// responded releases what is held for a peer.
func (u *unreachable) responded(id raft.ServerID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if released, found := u.waiting[id]; found {
		close(released)
		delete(u.waiting, id)
	}
}

func (u *unreachable) nextResponse(id raft.ServerID) <-chan struct{} {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.waiting == nil {
		u.waiting = make(map[raft.ServerID]chan struct{})
	}
	if u.waiting[id] == nil {
		u.waiting[id] = make(chan struct{})
	}
	return u.waiting[id]
}

// holdFailure blocks until the peer responds again, or Raft needs the goroutine that replicates
// to it in that term.
func (t *Transport) holdFailure(id raft.ServerID, term uint64) {
	defer t.unreachable.responded(id) // leaves no entry behind for a peer that never returns
	released, ticker := t.unreachable.nextResponse(id), time.NewTicker(holdPoll)
	defer ticker.Stop()
	for began := time.Now(); t.replicates(id, term) && time.Since(began) < maxHold; {
		select {
		case <-released:
			return
		case <-ticker.C:
		}
	}
}

// replicates reports whether this node still leads that term with the peer as a member. It is
// false during a leadership transfer, which waits for the same goroutine.
func (t *Transport) replicates(id raft.ServerID, term uint64) bool {
	local := t.opts.Local
	if local == nil {
		return false
	}
	r := local.Raft()
	return r != nil && r.State() == raft.Leader && r.CurrentTerm() == term && !local.Transferring() &&
		slices.ContainsFunc(local.Servers(), func(s raft.Server) bool { return s.ID == id })
}
