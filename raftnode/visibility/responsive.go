package visibility

import (
	"context"
	"slices"
	"time"
)

// AwaitResponsive is Await for a write that may take longer: it also waits for members that are out of
// contact only because they were slow for a moment, MaxWait at most. A member that misses that wait, or
// whose stream broke, is not waited for again until it has responded in time.
func (t *Tracker) AwaitResponsive(ctx context.Context, index uint64) {
	w := &waiter{index, make(chan struct{})}
	t.mu.Lock()
	if !t.leading.Load() || index > t.newest.Index || t.responsiveHave(index) {
		t.mu.Unlock()
		return
	}
	t.longWaiters = append(t.longWaiters, w)
	t.mu.Unlock()

	timeout := time.NewTimer(MaxWait)
	defer timeout.Stop()
	select {
	case <-w.done:
	case <-timeout.C:
		t.giveUp(index)
	case <-ctx.Done():
		t.mu.Lock()
		defer t.mu.Unlock()
		t.longWaiters = slices.DeleteFunc(t.longWaiters, func(other *waiter) bool { return other == w })
	}
}

// responsiveHave reports whether all responsive members have applied an index. The lock is held.
func (t *Tracker) responsiveHave(index uint64) bool {
	for _, l := range t.lines {
		if l.responsive && l.applied < index {
			return false
		}
	}
	return true
}

// giveUp stops waiting for the members that have not applied an index.
func (t *Tracker) giveUp(index uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.lines {
		l.responsive = l.responsive && l.applied >= index
	}
	t.releaseLongWaiters()
}

// releaseLongWaiters ends the waits of AwaitResponsive that are over. The lock is held.
func (t *Tracker) releaseLongWaiters() {
	t.longWaiters = slices.DeleteFunc(t.longWaiters, func(w *waiter) bool {
		over := t.responsiveHave(w.index)
		if over {
			close(w.done)
		}
		return over
	})
}
