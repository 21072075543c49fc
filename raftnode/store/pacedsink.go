package store

import (
	"errors"
	"fmt"
	"os"

	"github.com/hashicorp/raft"
)

// syncEvery bounds the bytes of a snapshot that wait in the page cache. The log's syncs queue behind
// whatever the disk is writing, so one sync of a whole large snapshot holds writes up for all its time.
const syncEvery = 2 << 20

// stateFile is the library's name for the content of a snapshot.
const stateFile = "state.bin"

// pacedSink syncs a snapshot piece by piece while it is written.
type pacedSink struct {
	raft.SnapshotSink

	path     string // of the file that the sink writes, which it does not share
	unsynced int
}

func (s *pacedSink) Write(b []byte) (int, error) {
	n, err := s.SnapshotSink.Write(b)
	if s.unsynced += n; err != nil || s.unsynced < syncEvery {
		return n, err
	}
	s.unsynced = 0
	file, err := os.OpenFile(s.path, os.O_WRONLY, 0)
	if err == nil {
		err = errors.Join(file.Sync(), file.Close())
	}
	if err != nil {
		return n, fmt.Errorf("sync snapshot: %w", err)
	}
	return n, nil
}
