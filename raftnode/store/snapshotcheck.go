package store

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// snapshotName is how Raft names a snapshot's directory: term, index, milliseconds.
const snapshotName = "%d-%d-%d"

// checkSnapshotMetadata compares each meta.json, which has no checksum, with the name of its
// directory. It returns the highest index that a name gives, also of the snapshots that Raft
// passes over because their metadata cannot be read.
func (s *Store) checkSnapshotMetadata() (newest uint64, err error) {
	entries, err := os.ReadDir(s.Snapshots.dir)
	if err != nil {
		return 0, fmt.Errorf("list snapshots: %w", err)
	}
	for _, e := range entries {
		var term, index, millis uint64
		if _, err := fmt.Sscanf(e.Name(), snapshotName, &term, &index, &millis); err != nil || e.Name() != fmt.Sprintf(snapshotName, term, index, millis) {
			continue
		}
		newest = max(newest, index)
		var meta raft.SnapshotMeta
		text, err := os.ReadFile(filepath.Join(s.Snapshots.dir, e.Name(), metaFile))
		if err != nil || json.Unmarshal(text, &meta) != nil {
			continue
		}
		if meta.ID != e.Name() || meta.Term != term || meta.Index != index || meta.Version == 0 {
			return 0, s.guard.damagef("snapshots/%s/meta.json describes another snapshot: %q, version %d, term %d, index %d",
				e.Name(), meta.ID, meta.Version, meta.Term, meta.Index)
		}
	}
	return newest, nil
}

// checkSnapshots finds the snapshot that Raft will load, the newest one that matches its
// checksum, and checks that it reaches the index need.
func (s *Store) checkSnapshots(list []*raft.SnapshotMeta, need uint64) error {
	var cause error
	for _, meta := range list {
		_, content, err := s.Snapshots.Open(meta.ID)
		if err != nil {
			cause = fmt.Errorf("snapshots/%s: %w", meta.ID, err)
			continue
		}
		content.Close()
		if need > meta.Index {
			return s.guard.damagef("the newest snapshot cannot be read, the one before is of index %d and the log is whole from %d on", meta.Index, need+1)
		}
		return s.checkSnapshotSize(meta)
	}
	switch {
	case need > 0:
		return s.guard.damagef("the log is whole from entry %d on, and there is no snapshot of what was before that can be read", need+1)
	case cause != nil:
		return s.guard.damagef("there is no snapshot that can be read: %v", cause)
	}
	return nil
}

// checkSnapshotSize refuses a wrong size, with which no follower would accept the snapshot.
func (s *Store) checkSnapshotSize(meta *raft.SnapshotMeta) error {
	if info, err := os.Stat(filepath.Join(s.Snapshots.dir, meta.ID, "state.bin")); err == nil && info.Size() != meta.Size {
		return s.guard.damagef("snapshots/%s/meta.json gives a size of %d bytes, the snapshot has %d", meta.ID, meta.Size, info.Size())
	}
	return nil
}
