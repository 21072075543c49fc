package proposer

import (
	"context"
	"io"
	"math/rand/v2"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// amendedBit is set in an attempt's id by a leader that has left out the refused parts of its command. Only that
// leader can complete the result.
const amendedBit = 1

// repeatBit is set in the id of an attempt that follows a lost one, and that the leader must screen.
const repeatBit = 2

// attempts finds the results of this node's command.Attempts among the entries that it applies.
type attempts struct {
	// applying is held from before entries are applied until their results are noted. The state shows their index sooner.
	applying chan struct{}

	mu    sync.Mutex
	open  map[uint64]sighting
	term  uint64 // of the last entry applied
	prior uint64 // of the last entry before that term
}

// sighting is what the log has shown of an attempt.
type sighting struct {
	result command.Result // with Index 0 for none
	// hidden says that it may have been applied without leaving its result here.
	hidden bool
}

func newAttempts() *attempts {
	return &attempts{applying: make(chan struct{}, 1), open: make(map[uint64]sighting)}
}

// begin returns the id of a new attempt, which is looked for until end. Ids are random, so those of other nodes and
// of earlier starts differ.
func (a *attempts) begin() uint64 {
	id := rand.Uint64()&^(amendedBit|repeatBit) | 1<<63
	a.mu.Lock()
	defer a.mu.Unlock()
	a.open[id] = sighting{}
	return id
}

func (a *attempts) end(id uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.open, id)
}

// fate judges an attempt by all entries that the state shows. The result has an Index if it was applied, and lost
// says that it never will be. With neither, the outcome is unknown.
func (a *attempts) fate(ctx context.Context, id, term uint64) (result command.Result, lost bool) {
	select {
	case a.applying <- struct{}{}:
		<-a.applying
	case <-ctx.Done():
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.open[id]
	return s.result, s.result.Index == 0 && !s.hidden && a.term > term
}

// termAfter is the only term after the given one of which entries were applied, or 0.
func (a *attempts) termAfter(term uint64) uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.prior > term || a.term <= term {
		return 0
	}
	return a.term
}

// note takes entries and the state machine's answers to them.
func (a *attempts) note(logs []*raft.Log, answers []any) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, l := range logs {
		if l.Term != a.term {
			a.prior, a.term = a.term, l.Term
		}
	}
	if len(a.open) == 0 {
		return
	}
	for _, answer := range answers {
		results, _ := answer.([]command.Result)
		for i := range results {
			id := results[i].Attempt &^ (amendedBit | repeatBit)
			switch _, own := a.open[id]; {
			case !own:
			case results[i].Attempt&amendedBit == 0:
				a.open[id] = sighting{result: results[i]}
			default:
				a.open[id] = sighting{hidden: true}
			}
		}
	}
}

// hideAll is called before a snapshot takes the place of entries.
func (a *attempts) hideAll() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for id, s := range a.open {
		s.hidden = true
		a.open[id] = s
	}
}

// watchedFSM shows attempts all that reaches a state machine.
type watchedFSM struct {
	raft.BatchingFSM

	attempts *attempts
}

// Apply is raft.FSM.
func (f watchedFSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch is raft.BatchingFSM.
func (f watchedFSM) ApplyBatch(logs []*raft.Log) []any {
	f.attempts.applying <- struct{}{}
	defer func() { <-f.attempts.applying }()
	answers := f.BatchingFSM.ApplyBatch(logs)
	f.attempts.note(logs, answers)
	return answers
}

// Restore is raft.FSM.
func (f watchedFSM) Restore(snapshot io.ReadCloser) error {
	f.attempts.hideAll()
	return f.BatchingFSM.Restore(snapshot)
}
