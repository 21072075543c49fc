package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

// holdPoll is how often a held failure checks whether replication to its peer is still wanted.
const holdPoll = 50 * time.Millisecond

// sign is what shows that a peer is back.
type sign int

const (
	responded sign = iota // to a heartbeat
	announced             // itself, which does not prove that it can be reached
)

// unreachable holds back the failures of replication to a peer until the peer is back.
//
// Raft sleeps after each failure, twice as long as before and up to 10 s, and a heartbeat that
// succeeds does not end the sleep. A follower that returned would hear its leader, look healthy
// and serve old lists for that long. So an outage of any length is one slow append to Raft.
type unreachable struct {
	mu sync.Mutex
	// waiting has a channel for each peer with a held failure. Raft replicates to a peer from one
	// goroutine, but that of an earlier term may not have ended yet.
	waiting map[chan sign]raft.ServerID
}

func isHeartbeat(req *raft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && req.LeaderCommitIndex == 0 && len(req.Entries) == 0
}

// release wakes what is held for a peer.
func (u *unreachable) release(id raft.ServerID, s sign) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for signs, peer := range u.waiting {
		if peer == id {
			signs <- s
			delete(u.waiting, signs)
		}
	}
}

// nextSign delivers the next sign of a peer, unless cancel is called before.
func (u *unreachable) nextSign(id raft.ServerID) (next <-chan sign, cancel func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.waiting == nil {
		u.waiting = make(map[chan sign]raft.ServerID)
	}
	signs := make(chan sign, 1)
	u.waiting[signs] = id
	return signs, func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		delete(u.waiting, signs)
	}
}

// Returned resumes replication to a member that has announced itself. The next heartbeat may be
// seconds away, behind a dial to a host that was down.
func (t *Transport) Returned(id raft.ServerID) { t.unreachable.release(id, announced) }

// resend repeats a failed append when its peer is back. It returns an error only if Raft needs the
// goroutine, or if the peer responds to heartbeats and the append still fails.
func (t *Transport) resend(id raft.ServerID, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse, err error) error {
	for {
		s, back := t.awaitReturn(id, req.Term)
		address, wanted := t.replicatesTo(id, req.Term)
		if !back || !wanted || t.awaitDisk(id, req.Term) != nil {
			return err
		}
		*resp = raft.AppendEntriesResponse{}
		if err = t.NetworkTransport.AppendEntries(id, address, req, resp); err == nil || s == responded {
			return err
		}
	}
}

// awaitReturn blocks until there is a sign of the peer, or Raft needs the goroutine that
// replicates to it in that term.
func (t *Transport) awaitReturn(id raft.ServerID, term uint64) (s sign, back bool) {
	next, cancel := t.unreachable.nextSign(id)
	defer cancel()
	ticker := time.NewTicker(holdPoll)
	defer ticker.Stop()
	for {
		if _, wanted := t.replicatesTo(id, term); !wanted {
			return s, false
		}
		select {
		case s = <-next:
			return s, true
		case <-ticker.C:
		}
	}
}

// replicatesTo returns the peer's present address while this node leads that term with the peer as
// a member. It reports false during a leadership transfer, which waits for the same goroutine.
func (t *Transport) replicatesTo(id raft.ServerID, term uint64) (raft.ServerAddress, bool) {
	local := t.opts.Local
	if local == nil || !local.IsRaftLeader() || local.Raft().CurrentTerm() != term || local.Transferring() {
		return "", false
	}
	peer, found := member.Find(local.Servers(), id)
	return peer.Address, found
}
