package server

import (
	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/raftnode/recovery"
)

// Recovery says what Recover found and did.
type Recovery = recovery.Report

// Recover makes the stopped node in dir the only member of a new cluster.
func Recover(dir string, dryRun bool) (Recovery, error) {
	// After an entry that it cannot apply, the state machine refuses the snapshot with that error.
	state := fsm.New(fsm.Options{Fatal: func(error) {}})
	defer state.Close()
	return recovery.Recover(dir, state, dryRun)
}
