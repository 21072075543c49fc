package transport

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// rejectedPause is the time between appends to a follower that cannot store them.
	rejectedPause = 250 * time.Millisecond
	// rejectedHold is for how long one append is repeated before Raft may try something else.
	rejectedHold = time.Minute
)

// notStored reports whether a follower rejected an append although its term and log matched.
func notStored(req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) bool {
	return !resp.Success && !resp.NoRetryBackoff && resp.Term <= req.Term && !isHeartbeat(req)
}

// repeatRejected repeats an append that the follower could not store, as with a full disk.
//
// Raft's own back-off would leave it without entries for up to 10 s after the disk has room again.
// Raft also steps back one entry after each rejection, which an older follower does not recover from
// once that is below the beginning of its log. So it hears of a rejection only once in rejectedHold.
func (t *Transport) repeatRejected(id raft.ServerID, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	for held := time.Duration(0); notStored(req, resp); held += rejectedPause {
		if held >= rejectedHold {
			resp.NoRetryBackoff = true
			break
		}
		address, wanted := t.replicatesTo(id, req.Term)
		if !wanted || t.awaitDisk(id, req.Term) != nil {
			break
		}
		time.Sleep(rejectedPause)
		*resp = raft.AppendEntriesResponse{}
		if err := t.NetworkTransport.AppendEntries(id, address, req, resp); err != nil {
			return t.resend(id, req, resp, err)
		}
	}
	return nil
}
