package transport

import (
	"errors"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// restoreGap is a distance between two indexes that only the jump of a restore explains.
const restoreGap = 100_000_000

// ErrLoneRestore refuses Raft's calls on a node that holds a restore which the cluster did not take.
var ErrLoneRestore = errors.New("node holds a restore that the others lack: stop it, empty its data directory and start it again")

// loneRestore guards a node whose snapshot comes from raft.Restore on a leader that fell before the
// majority had it. Raft keeps the old log beside that snapshot. It would append to the log and
// acknowledge, but vote by the snapshot, and so help to elect a leader that lacks committed entries.
type loneRestore struct {
	// refusing is set while the leader's log is far behind this node's snapshot.
	refusing atomic.Bool
	// hidden is the last entry of the log if it is newer than a snapshot far ahead of it. An older
	// version acknowledged it; Raft ignores it in elections.
	hidden atomic.Pointer[EntryID]
}

// Opened tells the transport, before Raft runs, where the log and the newest snapshot end.
func (t *Transport) Opened(log, snapshot EntryID) {
	if snapshot.Index > log.Index+restoreGap && log.Term > snapshot.Term {
		t.lone.hidden.Store(&log)
		t.lone.refusing.Store(true)
	}
}

// HoldsLoneRestore reports whether this node is known to hold a restore that the cluster lacks.
func (t *Transport) HoldsLoneRestore() bool {
	return t.lone.refusing.Load() && !t.opts.Local.IsRaftLeader()
}

// refuseForLoneRestore responds with ErrLoneRestore to what such a node must not acknowledge. It
// returns false for every other call. Heartbeats pass, so that the node knows its leader and term.
func (t *Transport) refuseForLoneRestore(rpc raft.RPC) bool {
	r := t.opts.Local.Raft()
	if r == nil {
		return false
	}
	var response any
	switch req := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		if !isHeartbeat(req) && req.Term >= r.CurrentTerm() && !t.lone.admits(req, r.LastIndex()) {
			response = &raft.AppendEntriesResponse{}
		}
	case *raft.RequestVoteRequest:
		if t.lone.outranks(req.LastLogTerm, req.LastLogIndex) {
			response = &raft.RequestVoteResponse{}
		}
	case *raft.RequestPreVoteRequest:
		if t.lone.outranks(req.LastLogTerm, req.LastLogIndex) {
			response = &raft.RequestPreVoteResponse{}
		}
	}
	if response != nil {
		rpc.Respond(response, ErrLoneRestore)
	}
	return response != nil
}

// admits reports whether an append comes from the history of a node whose log or snapshot ends at last.
func (l *loneRestore) admits(req *raft.AppendEntriesRequest, last uint64) bool {
	end := max(req.PrevLogEntry+uint64(len(req.Entries)), req.LeaderCommitIndex)
	admitted := last <= end+restoreGap
	l.refusing.Store(!admitted)
	return admitted
}

// outranks reports whether the hidden entry is newer than the log of a candidate.
func (l *loneRestore) outranks(term, index uint64) bool {
	h := l.hidden.Load()
	return h != nil && (h.Term > term || h.Term == term && h.Index > index)
}

// checkCandidate refuses this node's own candidacy while it would claim less than it acknowledged.
func (t *Transport) checkCandidate(term, index uint64) error {
	if t.lone.outranks(term, index) {
		return ErrLoneRestore
	}
	return t.checkStall()
}
