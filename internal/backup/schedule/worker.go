package schedule

import (
	"context"
	"fmt"
	"time"
)

// worker runs the rounds of one target outside the leader's term. A system call on a hung
// mount cannot be interrupted, and the S3 client cleans up a cancelled upload for up to a
// minute; a term that waited for either would end the process.
type worker struct {
	// busy holds a value while a round runs, so a hung target costs one goroutine.
	busy chan struct{}
}

func newWorker() worker { return worker{busy: make(chan struct{}, 1)} }

// run returns the result of round, or an error as soon as ctx ends. The round then finishes
// by itself, and the next one waits for it.
func (w worker) run(ctx context.Context, round func(context.Context) (time.Duration, error)) (time.Duration, error) {
	select {
	case w.busy <- struct{}{}:
	case <-ctx.Done():
		return 0, fmt.Errorf("an earlier call to the target has not returned: %w", ctx.Err())
	}
	var (
		pause time.Duration
		err   error
	)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { <-w.busy }()
		pause, err = round(ctx)
	}()
	select {
	case <-done:
		return pause, err
	case <-ctx.Done():
		return 0, fmt.Errorf("the target does not respond: %w", ctx.Err())
	}
}

// wait reports whether the worker became idle before ctx ended.
func (w worker) wait(ctx context.Context) bool {
	select {
	case w.busy <- struct{}{}:
		<-w.busy
		return true
	case <-ctx.Done():
		return len(w.busy) == 0
	}
}
