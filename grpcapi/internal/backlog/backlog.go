// Package backlog holds writes back without changing their order.
package backlog

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/clock"
	"github.com/rollcall-io/rollcall/registry"
)

// Key is what writes keep their order in: one service of one connection.
type Key struct {
	Connection string
	Service    registry.ServiceKey
}

// Queues has a queue for each key with a held write. The zero value is ready, and safe for concurrent use.
type Queues struct {
	open atomic.Int64 // len(last), so that a write takes no lock while nothing is held

	mu   sync.Mutex
	last map[Key]chan struct{} // closed when the newest write of the key has ended
}

var errAbandoned = registry.ErrTimeout.Because("the caller gave up while this node was paused")

// Hold calls write once until has passed and the queued writes of its key have ended. If it had to
// wait and ctx has ended meanwhile, it returns a registry.ErrTimeout instead.
func (q *Queues) Hold(ctx context.Context, key Key, until time.Time, write func() error) error {
	turn := q.awaitTurn(key, time.Now().Before(until))
	if turn == nil {
		return write()
	}
	defer q.leave(key, turn)
	if ctx.Err() != nil || !clock.Sleep(ctx, time.Until(until)) {
		return errAbandoned
	}
	return write()
}

// Follow calls write once the queued writes of its key have ended, and at once if there are none.
func (q *Queues) Follow(key Key, write func() error) error {
	if turn := q.awaitTurn(key, false); turn != nil {
		defer q.leave(key, turn)
	}
	return write()
}

// awaitTurn joins the key's queue and blocks until it is first. Without create it returns nil if there is no queue.
func (q *Queues) awaitTurn(key Key, create bool) chan struct{} {
	if !create && q.open.Load() == 0 {
		return nil
	}
	before, turn := q.join(key, create)
	if before != nil {
		<-before
	}
	return turn
}

func (q *Queues) join(key Key, create bool) (before, turn chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if before = q.last[key]; before == nil && !create {
		return nil, nil
	}
	if q.last == nil {
		q.last = make(map[Key]chan struct{})
	}
	turn = make(chan struct{})
	q.last[key] = turn
	q.open.Store(int64(len(q.last)))
	return before, turn
}

func (q *Queues) leave(key Key, turn chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	close(turn)
	if q.last[key] == turn {
		delete(q.last, key)
		q.open.Store(int64(len(q.last)))
	}
}
