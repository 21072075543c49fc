package checkpoint

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// BroadcastTimeout bounds one broadcast of renewals to the other nodes, and the wait of a beat for it.
const BroadcastTimeout = 250 * time.Millisecond

// Acks are the renewals of listed leases that are not yet acknowledged by every other node. A
// lease is in it once for each time that it is listed, which bounds it. Safe for concurrent
// use.
type Acks struct {
	// wake holds a token while refs may hold something.
	wake chan struct{}
	// waiting is the number of leases in pending: nearly always none, and every beat asks.
	waiting atomic.Int32

	mu   sync.Mutex // taken under the table's, never the other way round
	refs []registry.LeaseRef
	// acked is closed when the broadcast of refs is over; pending is the same for each
	// lease, those under way included.
	acked   chan struct{}
	pending map[uint32]chan struct{}
}

// NewAcks makes an empty set.
func NewAcks() *Acks {
	return &Acks{
		wake: make(chan struct{}, 1), acked: make(chan struct{}), pending: make(map[uint32]chan struct{}),
	}
}

// Add has a renewal broadcast. It never blocks; it is called under the table's lock.
func (r *Acks) Add(ref registry.LeaseRef) {
	r.mu.Lock()
	r.refs = append(r.refs, ref)
	r.pending[ref.Number] = r.acked
	r.waiting.Store(int32(len(r.pending)))
	r.mu.Unlock()
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Wake receives when there may be something to broadcast.
func (r *Acks) Wake() <-chan struct{} { return r.wake }

// Take is what the next broadcast names, and what Done closes when it is over.
func (r *Acks) Take() ([]registry.LeaseRef, chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	refs, acked := r.refs, r.acked
	r.refs, r.acked = nil, make(chan struct{})
	return refs, acked
}

// Done ends the waits for a broadcast.
func (r *Acks) Done(refs []registry.LeaseRef, acked chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ref := range refs {
		if r.pending[ref.Number] == acked {
			delete(r.pending, ref.Number)
		}
	}
	r.waiting.Store(int32(len(r.pending)))
	close(acked)
}

// Wait blocks until the broadcast of a lease's renewal is over if one is under way, for
// BroadcastTimeout or until ctx ends at most. The beat of a lease that other nodes note as silent is
// so never answered while only a leader that may die knows of it.
func (r *Acks) Wait(ctx context.Context, number uint32) {
	if r.waiting.Load() == 0 {
		return
	}
	r.mu.Lock()
	acked := r.pending[number]
	r.mu.Unlock()
	if acked == nil {
		return
	}
	timer := time.NewTimer(BroadcastTimeout)
	defer timer.Stop()
	select {
	case <-acked:
	case <-timer.C:
	case <-ctx.Done():
	}
}
