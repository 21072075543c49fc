package lease

import (
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Queue holds leases whose recovery is to be proposed. Each is in it at most once, which a
// flag of the lease sees to and which also bounds it. Safe for concurrent use.
type Queue struct {
	// wake holds a token while the queue may hold something.
	wake chan struct{}

	mu   sync.Mutex // taken under the table's, never the other way round
	refs []registry.LeaseRef
}

// NewQueue makes an empty queue.
func NewQueue() *Queue { return &Queue{wake: make(chan struct{}, 1)} }

// Add queues a lease. It never blocks; it is called under the table's lock.
func (q *Queue) Add(ref registry.LeaseRef) {
	q.mu.Lock()
	q.refs = append(q.refs, ref)
	q.mu.Unlock()
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// Wait receives when the queue may hold something.
func (q *Queue) Wait() <-chan struct{} { return q.wake }

// Take empties the queue and returns what was in it.
func (q *Queue) Take() []registry.LeaseRef {
	q.mu.Lock()
	defer q.mu.Unlock()
	refs := q.refs
	q.refs = nil
	return refs
}
