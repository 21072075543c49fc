package readindex

import (
	"context"

	"github.com/hashicorp/raft"
)

// Log is Raft's log and how far the state machine has come in it, by Raft's indexes.
type Log interface {
	GetLog(index uint64, entry *raft.Log) error
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
}

// lastCommitted is the newest committed entry that the state machine has been or will be given.
// Followers may apply it before the leader does.
func (r *Reader) lastCommitted() uint64 {
	now, log := r.opts.Local.Raft(), r.opts.Log
	if now == nil || log == nil {
		return 0
	}
	index := now.CommitIndex()
	// Raft keeps its own no-ops and barriers from the state machine: waiting for one would not end.
	var entry raft.Log
	for index > log.Applied() && log.GetLog(index, &entry) == nil && (entry.Type == raft.LogNoop || entry.Type == raft.LogBarrier) {
		index--
	}
	return index
}
