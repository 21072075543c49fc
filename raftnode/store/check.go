package store

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

// Check reads what Raft will need: every entry of the log, and the snapshot that it will
// load. Raft itself would take an older snapshot when the
// newest is damaged, and panic at the first entry that is missing behind it. It takes
// about as long as Raft takes to read the log at its start. The error of anything that is
// not what was written matches ErrDamaged.
func (s *Store) Check() error {
	newest, err := s.checkSnapshotMetadata()
	if err != nil {
		return err
	}
	list, err := s.Snapshots.List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	need, err := s.checkEntries(list, newest)
	if err != nil {
		return err
	}
	if err := s.checkVote(); err != nil {
		return err
	}
	return s.checkSnapshots(list, need)
}

// checkEntries reads the entries and returns the index up to which a snapshot is needed,
// since something is missing: the beginning, what lies before a snapshot that was sent by
// the leader, or all of the newest snapshot.
func (s *Store) checkEntries(list []*raft.SnapshotMeta, newest uint64) (need uint64, err error) {
	first, err := s.log.FirstIndex()
	if err != nil {
		return 0, fmt.Errorf("read log: %w", err)
	}
	last, err := s.log.LastIndex()
	if err != nil {
		return 0, fmt.Errorf("read log: %w", err)
	}
	if last < newest {
		need = newest
	}
	if first == 0 {
		return need, nil
	}
	need = max(need, first-1)
	for index := first; index <= last; index++ {
		var entry raft.Log
		err := s.log.GetLog(index, &entry)
		if errors.Is(err, raft.ErrLogNotFound) {
			index = snapshotBehind(list, index)
			need = max(need, index)
		} else if err != nil {
			return 0, err
		}
	}
	return need, nil
}

// snapshotBehind is the index of the first snapshot that holds an entry.
func snapshotBehind(list []*raft.SnapshotMeta, index uint64) uint64 {
	for i := len(list) - 1; i >= 0; i-- { // the oldest is the last
		if list[i].Index >= index {
			return list[i].Index
		}
	}
	return index
}

// checkVote reads the vote, which Raft does only when it is asked for another, and compares
// the term with the last entry: it is written down before any entry of it. The first
// configuration alone is no such entry; see ForgetPristine.
func (s *Store) checkVote() error {
	if _, err := s.number(keyVoteTerm); err != nil {
		return err
	}
	if _, err := s.Stable.Get(keyVoteCandidate); err != nil && !errors.Is(err, boltdb.ErrKeyNotFound) {
		return err
	}
	term, err := s.number(keyTerm)
	if err != nil {
		return err
	}
	last, err := s.log.LastIndex()
	if err != nil || last <= 1 {
		return err
	}
	var entry raft.Log
	if err := s.log.GetLog(last, &entry); err != nil {
		return err
	}
	if entry.Term > term {
		return s.guard.damagef("the term in raft.db is %d, the last log entry is of term %d", term, entry.Term)
	}
	return nil
}
