package resume

import (
	"io"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

// recorder is a state that lists the entries applied to it. Each of its snapshots holds the first entry.
type recorder struct{ indexes []uint64 }

func (r *recorder) Apply(l *raft.Log) any { return r.ApplyBatch([]*raft.Log{l})[0] }

func (r *recorder) ApplyBatch(logs []*raft.Log) (responses []any) {
	for _, l := range logs {
		r.indexes, responses = append(r.indexes, l.Index), append(responses, l.Index)
	}
	return responses
}

func (r *recorder) Snapshot() (raft.FSMSnapshot, error) { return nil, nil }

func (r *recorder) Restore(io.ReadCloser) error {
	r.indexes = []uint64{1}
	return nil
}

func (r *recorder) Applied() uint64 { return slices.Max(append([]uint64{0}, r.indexes...)) }

func (r *recorder) want(t *testing.T, indexes ...uint64) {
	t.Helper()
	if !slices.Equal(r.indexes, indexes) {
		t.Fatalf("applied %v, want %v", r.indexes, indexes)
	}
}

// newLog has the entries 1 to 6, each a whole batch of a replay. The third is not for the state.
func newLog(t *testing.T) (*FSM, *recorder, []*raft.Log) {
	logs := []*raft.Log{nil}
	for index := range uint64(6) {
		logs = append(logs, &raft.Log{Index: index + 1, Type: raft.LogCommand, Data: make([]byte, replayBytes)})
	}
	logs[3].Type = raft.LogBarrier
	store, state := raft.NewInmemStore(), new(recorder)
	if err := store.StoreLogs(logs[1:]); err != nil {
		t.Fatal(err)
	}
	return NewFSM(state, state, store), state, logs
}

func snapshots(f *FSM) bool {
	_, err := f.Snapshot()
	return err == nil
}

func TestReplay_IsSkippedWhenRaftDeliversIt(t *testing.T) {
	f, state, logs := newLog(t)
	if err := f.replay(t.Context(), 4); err != nil {
		t.Fatal(err)
	}
	state.want(t, 1, 2, 4)
	if f.ApplyBatch(logs[1:3]); snapshots(f) {
		t.Error("Raft would save the state of entry 4 as that of entry 2")
	}
	if responses := f.ApplyBatch(logs[4:]); !slices.Equal(responses, []any{nil, uint64(5), uint64(6)}) {
		t.Errorf("responses: %v", responses)
	}
	state.want(t, 1, 2, 4, 5, 6)
	if !snapshots(f) {
		t.Error("no snapshot although Raft has caught up")
	}
}

func TestReplay_GoesOnFromASnapshotThatArrivesMeanwhile(t *testing.T) {
	f, state, _ := newLog(t)
	if err := f.replay(t.Context(), 4); err != nil {
		t.Fatal(err)
	}
	if err := f.Restore(nil); err != nil || !snapshots(f) {
		t.Fatalf("after a restore: %v", err)
	}
	if err := f.replay(t.Context(), 5); err != nil {
		t.Fatal(err)
	}
	state.want(t, 1, 2, 4, 5)
}

func TestReplay_BeyondWhatIsCommittedIsNeverSaved(t *testing.T) {
	f, _, logs := newLog(t)
	f.taint()
	if err := f.replay(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if f.ApplyBatch(logs[1:3]); snapshots(f) {
		t.Error("a tainted state has a snapshot")
	}
}

func TestReplay_FailsBeyondTheLog(t *testing.T) {
	f, _, _ := newLog(t)
	if err := f.replay(t.Context(), 7); err == nil {
		t.Error("a missing entry went unnoticed")
	}
}
