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
	// done is how far the log is known to be in the state; a restored snapshot takes it back to 0.
	done uint64
	// tainted says that entries were replayed which may never be committed.
	tainted bool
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

// Snapshot is raft.FSM. There is none while the state is ahead of the index that Raft would give it,
// and none of a tainted state.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ahead != 0 || f.tainted {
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
		f.ahead, f.done = 0, 0
	}
	return err
}

// skipTo notes that the state includes a snapshot of this index, whose last entries may not have been for it.
func (f *FSM) skipTo(snapshot uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.done = max(f.done, snapshot)
}

// taint allows a replay beyond what is committed, by keeping the state off the disk from now on.
func (f *FSM) taint() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tainted = true
}

// replay applies the entries up to last. After an error the state is that of an earlier entry.
func (f *FSM) replay(ctx context.Context, last uint64) error {
	for ctx.Err() == nil {
		if reached, err := f.replayBatch(last); reached || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// replayBatch applies the next entries, and reports whether it has reached last.
func (f *FSM) replayBatch(last uint64) (reached bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var batch []*raft.Log
	done := max(f.done, f.position.Applied())
	for size := 0; done < last && size < replayBytes; done++ {
		entry := new(raft.Log)
		if err := f.log.GetLog(done+1, entry); err != nil {
			return false, fmt.Errorf("read entry %d: %w", done+1, err)
		}
		if entry.Type == raft.LogCommand || entry.Type == raft.LogConfiguration { // as Raft chooses
			batch, size = append(batch, entry), size+len(entry.Data)
		}
	}
	if len(batch) > 0 {
		f.state.ApplyBatch(batch)
		f.ahead = batch[len(batch)-1].Index
	}
	f.done = done
	return done >= last, nil
}
