package transport

import "github.com/hashicorp/raft"

// trimCovered removes from an append what this node's snapshot covers.
//
// hashicorp/raft v1.7.3 looks for the entry before an append in the log, unless that is the last
// one, and rejects the append if a snapshot has replaced it. The leader then steps back to its own
// snapshot and repeats the same append, without end. One lost response after a snapshot is enough.
func (t *Transport) trimCovered(rpc raft.RPC) {
	req, isAppend := rpc.Command.(*raft.AppendEntriesRequest)
	r := t.opts.Local.Raft()
	if !isAppend || isHeartbeat(req) || r == nil || t.opts.SnapshotIndex == nil {
		return
	}
	// A snapshot that is still being installed covers nothing yet.
	covered := min(t.opts.SnapshotIndex(), r.AppliedIndex())
	if covered == 0 || req.PrevLogEntry > covered || req.PrevLogEntry >= r.LastIndex() {
		return
	}
	// Covered entries are committed, so they match those of any leader that Raft accepts. What
	// follows the append in this node's log is not compared, and so must not be committed by it.
	req.LeaderCommitIndex = min(req.LeaderCommitIndex, req.PrevLogEntry+uint64(len(req.Entries)))
	req.Entries = req.Entries[min(covered-req.PrevLogEntry, uint64(len(req.Entries))):]
	req.PrevLogEntry, req.PrevLogTerm = 0, 0
}
