package transport

import (
	"time"

	"github.com/hashicorp/raft"
)

const (
	// maxAppendBytes bounds the entries of one append, unless it has only one. Raft bounds them by
	// number, and a follower answers no heartbeat while it writes them.
	maxAppendBytes = 4 << 20
	// splitFor is how long the parts of one append may keep Raft's goroutine, which also has to notice
	// that it should stop.
	splitFor = time.Second
)

// splitAppend cuts an append into parts within maxAppendBytes. It returns nil for one that fits.
func splitAppend(req *raft.AppendEntriesRequest) (parts []*raft.AppendEntriesRequest) {
	from, bytes := 0, 0
	for i, e := range req.Entries {
		if bytes += len(e.Data); bytes > maxAppendBytes && i > from {
			parts = append(parts, partOf(req, from, i))
			from, bytes = i, len(e.Data)
		}
	}
	if parts == nil {
		return nil
	}
	return append(parts, partOf(req, from, len(req.Entries)))
}

func partOf(req *raft.AppendEntriesRequest, from, to int) *raft.AppendEntriesRequest {
	part := *req
	part.Entries = req.Entries[from:to:to]
	if from > 0 {
		part.PrevLogEntry, part.PrevLogTerm = req.Entries[from-1].Index, req.Entries[from-1].Term
	}
	// Beyond this part the follower's log may still hold entries of another leader.
	part.LeaderCommitIndex = min(req.LeaderCommitIndex, req.Entries[to-1].Index)
	return &part
}

// appendParts sends the parts of req in turn. If only some are stored, it cuts req down to those and
// reports success: Raft goes on after the last entry of the request, and meets the failure itself.
func (t *Transport) appendParts(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest,
	resp *raft.AppendEntriesResponse, parts []*raft.AppendEntriesRequest,
) error {
	began := time.Now()
	if err := t.appendWhole(id, target, parts[0], resp); err != nil || !resp.Success {
		return err
	}
	stored := len(parts[0].Entries)
	for _, part := range parts[1:] {
		var next raft.AppendEntriesResponse
		if time.Since(began) > splitFor || t.appendWhole(id, target, part, &next) != nil || !next.Success {
			break
		}
		*resp, stored = next, stored+len(part.Entries)
	}
	req.Entries = req.Entries[:stored]
	return nil
}
