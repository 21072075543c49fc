package leaderview

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// RetryPause is the wait before a leader that refused is asked again: it may have been
	// elected a moment ago and not know yet.
	RetryPause = 20 * time.Millisecond
	// replacedGrace is how long an answer of a leader that has been replaced is waited
	// for: one that hands over still answers what it had in flight.
	replacedGrace = 100 * time.Millisecond
)

// Await waits for another view than v, within ctx; the number of those that wait is
// bounded. Errors: registry.ErrNoLeader, registry.ErrShuttingDown.
func (o *Observer) Await(ctx context.Context, v *View) *registry.Error {
	select {
	case <-o.stopped:
		return registry.ErrShuttingDown
	default:
	}
	if o.waiting.Add(1) > int64(o.maxWaiting) {
		o.waiting.Add(-1)
		return registry.ErrNoLeader.Because("no leader, and too many requests wait for one")
	}
	defer o.waiting.Add(-1)
	select {
	case <-v.Replaced():
		return nil
	case <-o.stopped:
		return registry.ErrShuttingDown
	case <-ctx.Done():
		return registry.ErrNoLeader
	}
}

// Pause waits for another view than v, or RetryPause; false when ctx ended.
func (o *Observer) Pause(ctx context.Context, v *View) bool {
	timer := time.NewTimer(RetryPause)
	defer timer.Stop()
	select {
	case <-v.Replaced():
		return true
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// CancelWhenReplaced calls cancel soon after another leader than v's is known. What it
// returns ends the watch and waits for its end.
func (o *Observer) CancelWhenReplaced(v *View, cancel func()) (stop func()) {
	quit, ended := make(chan struct{}), make(chan struct{})
	watch := func() {
		defer close(ended)
		if o.awaitSuccessor(v, quit) {
			cancel()
		}
	}
	// Nearly every call ends under the view that it began with, and so needs no goroutine.
	unstarted := func() bool { return false }
	if v == o.Load() {
		unstarted = context.AfterFunc(v.valid, watch)
	} else {
		go watch()
	}
	return func() {
		if close(quit); !unstarted() {
			<-ended
		}
	}
}

// awaitSuccessor waits until another leader than v's has been known for replacedGrace. It returns
// false when quit is closed first. v may be a leader of which this node has yet to hear.
func (o *Observer) awaitSuccessor(v *View, quit <-chan struct{}) bool {
	for now := o.Load(); !now.Succeeds(v); now = o.Load() {
		select {
		case <-quit:
			return false
		case <-now.Replaced():
		}
	}
	select {
	case <-quit:
		return false
	case <-time.After(replacedGrace):
		return true
	}
}
