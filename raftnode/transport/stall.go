package transport

import (
	"time"

	"github.com/hashicorp/raft"
)

// checkStall fails while a store call hangs. Raft's heartbeats do not depend on the disk, so a leader whose disk
// hangs would stay leader and stop all writes. Once it falls silent, it is replaced.
func (t *Transport) checkStall() error {
	if t.opts.Hanging() > StallAfter {
		return ErrDiskStalled
	}
	return nil
}

// awaitDisk is checkStall for replication, whose failures feed Raft's back-off (see unreachable). It blocks
// during a stall, and fails only if Raft needs the goroutine that replicates to the peer in that term.
func (t *Transport) awaitDisk(id raft.ServerID, term uint64) error {
	for t.checkStall() != nil {
		if _, wanted := t.replicatesTo(id, term); !wanted {
			return ErrDiskStalled
		}
		time.Sleep(holdPoll)
	}
	return nil
}
