package feed

import (
	"container/heap"
	"context"
	"fmt"
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Waiters are those that wait for an index to be applied, one group for each index: the
// callers of one packed entry share a channel and are woken together. The zero value has
// none. It is safe for concurrent use.
type Waiters struct {
	mu      sync.Mutex
	byIndex map[uint64]*waitGroup
	queue   waitQueue
}

type waitGroup struct {
	index  uint64
	doneCh chan struct{} // closed when the index is applied
	size   int
	at     int // place in the queue
}

// waitQueue is a min-heap by index.
type waitQueue []*waitGroup

func (q waitQueue) Len() int           { return len(q) }
func (q waitQueue) Less(i, j int) bool { return q[i].index < q[j].index }
func (q waitQueue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].at, q[j].at = i, j
}
func (q *waitQueue) Push(x any) {
	g := x.(*waitGroup)
	g.at = len(*q)
	*q = append(*q, g)
}
func (q *waitQueue) Pop() any {
	last := (*q)[len(*q)-1]
	(*q)[len(*q)-1] = nil
	*q = (*q)[:len(*q)-1]
	return last
}

// join makes the caller one of those that wait for index, unless reached says, under
// the lock that wake takes after the index moved, that there is nothing to wait for.
func (w *Waiters) join(index uint64, reached func() bool) *waitGroup {
	w.mu.Lock()
	defer w.mu.Unlock()
	if reached() {
		return nil
	}
	g := w.byIndex[index]
	if g == nil {
		if w.byIndex == nil {
			w.byIndex = make(map[uint64]*waitGroup)
		}
		g = &waitGroup{index: index, doneCh: make(chan struct{})}
		w.byIndex[index] = g
		heap.Push(&w.queue, g)
	}
	g.size++
	return g
}

// leave takes back a join whose wait ended by its deadline.
func (w *Waiters) leave(g *waitGroup) {
	w.mu.Lock()
	defer w.mu.Unlock()
	g.size--
	if g.size == 0 && w.byIndex[g.index] == g {
		delete(w.byIndex, g.index)
		heap.Remove(&w.queue, g.at)
	}
}

// Wake ends the waits for applied and whatever is below it.
func (w *Waiters) Wake(applied uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.queue) > 0 && w.queue[0].index <= applied {
		g := heap.Pop(&w.queue).(*waitGroup)
		delete(w.byIndex, g.index)
		close(g.doneCh)
	}
}

// Wait blocks until applied has reached index, of which Wake tells after it moved. When ctx
// ends before, the error is an ErrTimeout.
func (w *Waiters) Wait(ctx context.Context, index uint64, applied func() uint64) error {
	if applied() >= index {
		return nil
	}
	g := w.join(index, func() bool { return applied() >= index })
	if g == nil {
		return nil
	}
	select {
	case <-g.doneCh:
		return nil
	case <-ctx.Done():
		w.leave(g)
		return fmt.Errorf("wait for index %d, applied is %d: %w", index, applied(), registry.ErrTimeout)
	}
}

// Load is the number of indexes that are waited for, and of those that wait.
func (w *Waiters) Load() (indexes, waiting int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, g := range w.queue {
		waiting += g.size
	}
	return len(w.queue), waiting
}
