package store

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	firstRetryPause = 10 * time.Millisecond
	lastRetryPause  = time.Second
)

var errTailLost = errors.New("the entries that replace a conflicting tail were not written")

// conflictLog makes the replacement of a tail that conflicts with the leader's log one step
// that does not fail.
//
// hashicorp/raft v1.7.3 deletes the tail, appends the leader's entries, and only then updates
// its cached last index. If the append fails, Raft refers to entries that are gone and
// rejects every later append. So both writes are repeated here until the disk takes them.
// Meanwhile Raft waits and Store.Hanging grows, as with a disk that hangs.
type conflictLog struct {
	*log

	// stopping ends the retries when it is closed.
	stopping <-chan struct{}
	// truncated is set from the deletion of a tail to the append that follows it.
	truncated atomic.Bool
	// abandoned is set once that append has failed for good. Raft's view of the log is wrong
	// from then on, so nothing more is written.
	abandoned atomic.Bool
}

// DeleteRange deletes entries. Compaction deletes only a head that a snapshot covers;
// any other range is a conflicting tail.
func (c *conflictLog) DeleteRange(lo, hi uint64) error {
	first, err := c.FirstIndex()
	if err != nil {
		return err
	}
	if lo <= first && hi <= c.snapshot() {
		return c.log.DeleteRange(lo, hi)
	}
	err = c.retry(func() error { return c.log.DeleteRange(lo, hi) })
	c.truncated.Store(err == nil)
	return err
}

func (c *conflictLog) StoreLog(entry *raft.Log) error { return c.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries. After the deletion of a tail it blocks until they are written.
func (c *conflictLog) StoreLogs(entries []*raft.Log) error {
	if c.abandoned.Load() {
		return errTailLost
	}
	if !c.truncated.Swap(false) {
		return c.log.StoreLogs(entries)
	}
	err := stamp(entries)
	if err == nil {
		err = c.retry(func() error { return c.log.StoreLogs(entries) })
	} else if c.guard.fatal != nil {
		// No retry mends entries that arrived damaged. A restart reads the last index anew.
		c.guard.fatal(fmt.Errorf("%w: %v", errTailLost, err))
	}
	c.abandoned.Store(err != nil)
	return err
}

// retry repeats a write until it succeeds, meets damage, or the node stops. While Raft does
// not run on the store, the write is tried once.
func (c *conflictLog) retry(write func() error) error {
	defer c.timer.hold()()
	for pause := firstRetryPause; ; pause = min(2*pause, lastRetryPause) {
		err := write()
		if err == nil || errors.Is(err, ErrDamaged) || c.stopping == nil || !c.guard.armed.Load() {
			return err
		}
		if pause == firstRetryPause {
			c.guard.log.Error("cannot replace log entries that conflict with the leader's; retrying until the disk takes the write", "err", err)
		}
		select {
		case <-c.stopping:
			return err
		case <-time.After(pause):
		}
	}
}
