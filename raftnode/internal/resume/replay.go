package resume

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// replayBytes bounds the entries that are applied in one batch.
const replayBytes = 1 << 20

// Position is how far a state machine has come by Raft's indexes.
type Position interface{ Applied() uint64 }

// FSM is a state machine that can apply committed entries before Raft hands them over. It skips them
// when Raft does.
type FSM struct {
	state    raft.BatchingFSM
	position Position
	log      raft.LogStore

	mu    sync.Mutex // held during each call of state
	ahead uint64     // the last entry that was replayed, until Raft has reached it
}

var _ raft.BatchingFSM = (*FSM)(nil)

// NewFSM wraps state, which must get entries in no other way.
func NewFSM(state raft.BatchingFSM, position Position, log raft.LogStore) *FSM {
	return &FSM{state: state, position: position, log: log}
}

// Apply is raft.FSM.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch is raft.BatchingFSM. A replayed entry has no response: it was proposed before this start.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ahead == 0 || len(logs) == 0 {
		return f.state.ApplyBatch(logs)
	}
	replayed := slices.IndexFunc(logs, func(l *raft.Log) bool { return l.Index > f.ahead })
	if logs[len(logs)-1].Index >= f.ahead {
		f.ahead = 0
	}
	if replayed < 0 {
		return make([]any, len(logs))
	}
	return append(make([]any, replayed), f.state.ApplyBatch(logs[replayed:])...)
}

// Snapshot is raft.FSM. There is none while the state is ahead of the index that Raft would give it.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ahead != 0 {
		return nil, raft.ErrNothingNewToSnapshot
	}
	return f.state.Snapshot()
}

// Restore is raft.FSM.
func (f *FSM) Restore(snapshot io.ReadCloser) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	err := f.state.Restore(snapshot)
	if err == nil {
		f.ahead = 0
	}
	return err
}

// replay applies the entries up to last, which must be committed. snapshot is the index of a snapshot that
// the state includes. After an error the state is that of an earlier committed entry.
func (f *FSM) replay(ctx context.Context, snapshot, last uint64) (err error) {
	for done := snapshot; done < last && err == nil; {
		if err = ctx.Err(); err == nil {
			done, err = f.replayBatch(done, last)
		}
	}
	return err
}

// replayBatch applies some of the entries after done, and returns the index that it has reached.
func (f *FSM) replayBatch(done, last uint64) (uint64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var batch []*raft.Log
	done = max(done, f.position.Applied())
	for size := 0; done < last && size < replayBytes; done++ {
		entry := new(raft.Log)
		if err := f.log.GetLog(done+1, entry); err != nil {
			return done, fmt.Errorf("read entry %d: %w", done+1, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration { // as Raft chooses
			batch, size = append(batch, entry), size+len(entry.Data)
		}
	}
	if len(batch) > 0 {
		f.state.ApplyBatch(batch)
		f.ahead = batch[len(batch)-1].Index
	}
	return done, nil
}
