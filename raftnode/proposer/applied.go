package proposer

import (
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Applied is what the state machine answers to one entry, with the entry's own term. The
// term in which the entry was proposed need not be that: leadership may have been lost and
// won again between the look at the term and the append.
type Applied struct {
	Term    uint64
	Results []command.Result
}

// appliedFSM puts the terms of entries beside what a state machine answers.
type appliedFSM struct {
	raft.BatchingFSM

	committed func(index, term uint64)
}

// WithTerms makes a state machine whose answers to commands are Applied. committed is told
// of the last entry of each batch before it is applied; it must not block.
func WithTerms(fsm raft.BatchingFSM, committed func(index, term uint64)) raft.BatchingFSM {
	return &appliedFSM{fsm, committed}
}

// Apply is raft.FSM.
func (f *appliedFSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch is raft.BatchingFSM.
func (f *appliedFSM) ApplyBatch(logs []*raft.Log) []any {
	if n := len(logs); n > 0 {
		f.committed(logs[n-1].Index, logs[n-1].Term)
	}
	answers := f.BatchingFSM.ApplyBatch(logs)
	for i, answer := range answers {
		if results, are := answer.([]command.Result); are {
			answers[i] = Applied{logs[i].Term, results}
		}
	}
	return answers
}
