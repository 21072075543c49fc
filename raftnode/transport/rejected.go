package transport

import (
	"time"

	"github.com/hashicorp/raft"
)

// rejectedPause is the time between appends to a follower that cannot store them.
const rejectedPause = 250 * time.Millisecond

// paceRejected replaces Raft's back-off by a constant pause after an append that the follower could
// not store, as with a full disk. The back-off would leave it without entries for up to 10 s after
// the disk has room again.
func paceRejected(req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) {
	if !resp.Success && !resp.NoRetryBackoff && resp.Term <= req.Term && !isHeartbeat(req) {
		time.Sleep(rejectedPause)
		resp.NoRetryBackoff = true
	}
}
