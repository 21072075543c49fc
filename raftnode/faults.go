package raftnode

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/raftnode/store"
)

// faults ends the process when going on would do harm, and says why.
type faults struct {
	log       hclog.Logger
	end       func(code int, err error)
	clustered bool
	warned    sync.Map // message -> time of the last line
}

// fatal ends the process with a code.
func (f *faults) fatal(code int, err error) {
	f.log.Error("cannot go on", "exit", code, "err", err)
	f.end(code, err)
}

// stuck ends a process whose leadership neither works nor leaves.
func (f *faults) stuck(err error) { f.fatal(ExitStuck, err) }

// state ends a process that must not run on its data directory, unless err is nil.
func (f *faults) state(err error) {
	if err != nil {
		f.fatal(ExitState, err)
	}
}

// store ends the process: Raft would go on without what is damaged, or panic.
func (f *faults) store(err error) {
	if errors.Is(err, store.ErrDamaged) {
		f.fatal(ExitDamage, f.advise(err))
		return
	}
	f.fatal(ExitStore, fmt.Errorf("term, vote or log could not be written: %w", err))
}

// warnOnce logs a line that repeats itself once in ten seconds.
func (f *faults) warnOnce(message string, args ...any) {
	now := time.Now()
	last, known := f.warned.Load(message)
	if known && now.Sub(last.(time.Time)) < 10*time.Second {
		return
	}
	f.warned.Store(message, now)
	f.log.Warn(message, args...)
}

// damagedError is an error about a damaged data directory that says what to do about it.
type damagedError struct {
	err    error
	advice string
}

func (e *damagedError) Error() string { return e.err.Error() + ": " + e.advice }
func (e *damagedError) Unwrap() error { return e.err }

// ExitCode is the exit code of a process that cannot start for it.
func (e *damagedError) ExitCode() int { return ExitDamage }

// advise adds to an error about damage what to do; others it leaves alone. Nothing is
// mended here: what was lost may be an entry that this node has acknowledged or a vote
// that it gave, and only a new incarnation has promised nothing.
func (f *faults) advise(err error) error {
	if !errors.Is(err, store.ErrDamaged) {
		return err
	}
	advice := "there is no other node to get it from: put back a copy of the directory, or empty it to begin anew"
	if f.clustered {
		advice = "while the other nodes are well, stop this one, empty its data directory and start it again: it joins anew and gets everything from them"
	}
	return &damagedError{err, advice}
}
