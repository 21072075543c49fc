package visibility

import (
	"context"
	"slices"
)

// Await waits until all members in contact have applied an index, Wait at most
// since that was committed, or until ctx ends. It does not wait on a node that does not
// lead, and for nothing that Committed was not told of.
func (t *Tracker) Await(ctx context.Context, index uint64) {
	w := t.waiter(index)
	if w == nil {
		return
	}
	select {
	case <-w.done:
	case <-ctx.Done():
	}
}

// waiter is what to wait for until an index is visible, shared by all that wait for it;
// nil when it is.
func (t *Tracker) waiter(index uint64) *waiter {
	if !t.leading.Load() {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if index > t.newest.Index || index <= t.visible() {
		return nil
	}
	// In the order of their indexes, so that those of one entry are found.
	at, found := slices.BinarySearchFunc(t.waiters, index, func(w *waiter, index uint64) int {
		if w.index < index {
			return -1
		}
		if w.index > index {
			return 1
		}
		return 0
	})
	if !found {
		t.waiters = slices.Insert(t.waiters, at, &waiter{index, make(chan struct{})})
	}
	return t.waiters[at]
}
