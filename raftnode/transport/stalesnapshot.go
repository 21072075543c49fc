package transport

import (
	"io"

	"github.com/hashicorp/raft"
)

// answerStaleSnapshot acknowledges, without installing it, a snapshot that holds only entries
// which this node has committed already (Raft, figure 13, step 6). It returns false for every
// other call, and blocks while it discards the snapshot's bytes.
//
// hashicorp/raft v1.7.3 installs any snapshot. An old one takes back the state until the next
// commit, and the configuration until the next restart. A leader can send one after it lost
// an answer, or as its last word to a removed member whose address a new one has taken.
func (t *Transport) answerStaleSnapshot(rpc raft.RPC) bool {
	req, isSnapshot := rpc.Command.(*raft.InstallSnapshotRequest)
	if !isSnapshot {
		return false
	}
	r := t.opts.Local.Raft()
	if r == nil || req.Term != r.CurrentTerm() {
		return false
	}
	// A state beyond the commit index may come from a restore that no majority took.
	if applied, commit := r.AppliedIndex(), r.CommitIndex(); req.LastLogIndex > commit || applied > commit {
		return false
	}
	_, err := io.Copy(io.Discard, rpc.Reader)
	rpc.Respond(&raft.InstallSnapshotResponse{Term: req.Term, Success: err == nil}, err)
	return true
}
