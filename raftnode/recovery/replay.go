package recovery

import (
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/store"
)

// replay applies the newest snapshot and the log up to last, without changing the store.
func replay(s *store.Store, state FSM, last uint64) error {
	snapshots, err := s.Snapshots.List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	next := uint64(1)
	for _, meta := range snapshots {
		if err = load(s, state, meta.ID); err == nil {
			next = meta.Index + 1
			break
		}
	}
	for ; err == nil && next <= last; next++ {
		var entry raft.Log
		if err = s.Log.GetLog(next, &entry); err == nil && entry.Type == raft.LogCommand {
			state.Apply(&entry)
		}
	}
	return err
}

func load(s *store.Store, state FSM, id string) error {
	_, file, err := s.Snapshots.Open(id)
	if err != nil {
		return err
	}
	defer file.Close()
	return state.Restore(file)
}
