package transport

import (
	"errors"

	"github.com/hashicorp/raft"
)

var errLaterTerm = errors.New("an entry is of a later term than its append")

// refuseLaterTerm reports whether it has refused an append in which a deposed leader passes on its successor's entries.
//
// In hashicorp/raft v1.7.3, replication to a slow follower can outlast the leadership. It then reads the log as it is
// now, and sends that under the old term. A follower that has not heard of the new term would store entries of a term
// above its own, which its next start takes for a lost term.
func refuseLaterTerm(rpc raft.RPC) bool {
	req, isAppend := rpc.Command.(*raft.AppendEntriesRequest)
	if !isAppend || len(req.Entries) == 0 || req.Entries[len(req.Entries)-1].Term <= req.Term {
		return false
	}
	rpc.Respond(&raft.AppendEntriesResponse{}, errLaterTerm)
	return true
}
