package proposer

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// echoFSM takes a second for an entry, and takes its index for the id of an attempt.
type echoFSM struct{ raft.BatchingFSM }

func (echoFSM) ApplyBatch(logs []*raft.Log) []any {
	time.Sleep(time.Second)
	return []any{[]command.Result{{Index: 9, Attempt: logs[0].Index}}}
}

func (echoFSM) Restore(io.ReadCloser) error { return nil }

func TestAttempts_AreLostOnlyIfTheWholeTermWasSeenWithoutThem(t *testing.T) {
	const term = 3
	for name, row := range map[string]struct {
		before        func(f raft.FSM, id uint64)
		last          uint64
		applied, lost bool
	}{
		"applied":          {func(f raft.FSM, id uint64) { f.Apply(&raft.Log{Index: id, Term: term}) }, term + 1, true, false},
		"another's":        {func(f raft.FSM, id uint64) { f.Apply(&raft.Log{Index: id ^ 4, Term: term}) }, term + 1, false, true},
		"the term goes on": {func(raft.FSM, uint64) {}, term, false, false},
		"a snapshot":       {func(f raft.FSM, _ uint64) { _ = f.Restore(nil) }, term + 1, false, false},
		"amended":          {func(f raft.FSM, id uint64) { f.Apply(&raft.Log{Index: id | amendedBit, Term: term}) }, term + 1, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := newAttempts()
			f, id := watchedFSM{echoFSM{}, a}, a.begin()
			row.before(f, id)
			go f.Apply(&raft.Log{Term: row.last})
			synctest.Wait() // the state may show this entry already
			if result, lost := a.fate(t.Context(), id, term); (result.Index != 0) != row.applied || lost != row.lost {
				t.Errorf("%s: %+v, lost: %t", name, result, lost)
			}
		})
	}
}

func TestAttempts_NameTheNextTermOnlyIfNoOtherCameBetween(t *testing.T) {
	a := newAttempts()
	a.note([]*raft.Log{{Term: 3}, {Term: 5}, {Term: 7}, {Term: 7}}, nil)
	for term, want := range map[uint64]uint64{3: 0, 5: 7, 7: 0} {
		if got := a.termAfter(term); got != want {
			t.Errorf("%d after %d, want %d", got, term, want)
		}
	}
}

func TestAmend_KeepsTheTermOfAnAttempt(t *testing.T) {
	batch := command.PublishBatch{Publishes: []command.SessionPublish{{Specs: []registry.Spec{instance(1).Spec}}, {}}}
	p := Pending{Cmd: command.Attempt{ID: 4, Term: 3, Command: batch}}
	p.openAttempt()
	p.ticket, _ = (*admission.Gate)(nil).AdmitBatch(batch, true) // only the withdrawal
	p.amend()
	logged, err := codec.DecodeCommand(p.Encoded)
	if a, _ := logged.(command.Attempt); a.ID != 4|amendedBit || a.Term != 3 || len(a.Command.(command.PublishBatch).Publishes) != 1 {
		t.Errorf("the log gets %+v, %v", logged, err)
	}
}
