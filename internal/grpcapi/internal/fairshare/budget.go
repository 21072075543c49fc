// Package fairshare spreads a rate in bytes over topics. Topics that ask for more than there is
// get equal bytes, and each has a small allowance of its own, so that one that sends little never
// waits for the others.
//
// Goroutines: Budget.Run, which grants what had to wait.
package fairshare

import (
	"container/heap"
	"context"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/coalesce"
)

const (
	// burst is how much of an unused budget is saved up.
	burst = 25 * time.Millisecond
	// A topic's allowance holds allowanceBytes and refills at 1/allowancePart of the budget's rate.
	allowanceBytes = 512 << 10
	allowancePart  = 64
)

// Waiter is a message that waits for its turn. It must be comparable.
type Waiter interface {
	// Granted tells that the message may be sent. It is called with no lock held, and must not block.
	Granted()
}

// Budget is a rate that topics share. It is safe for concurrent use.
type Budget struct {
	common, allowance limit
	wakeCh            chan struct{} // holds one

	// mu guards all below and the shares. No other lock is taken under it.
	mu      sync.Mutex
	bucket  bucket
	shares  map[any]*Share
	backlog backlog
	served  int64 // of the share that was granted last
	waiting int
}

// Share is one topic's part of a Budget.
type Share struct {
	budget    *Budget
	topic     any
	users     int
	allowance bucket
	waiters   coalesce.Queue[Waiter, int] // with their sizes
	served    int64                       // bytes; the share with the least is next
	at        int                         // place in the backlog, while it has waiters
}

// New makes a Budget of a positive number of bytes a second.
func New(bytesPerSecond int64) *Budget {
	rate := float64(bytesPerSecond)
	own := rate / allowancePart
	return &Budget{
		common:    limit{rate, burst},
		allowance: limit{own, time.Duration(allowanceBytes / own * float64(time.Second))},
		wakeCh:    make(chan struct{}, 1), shares: make(map[any]*Share),
	}
}

// Join returns the share of a topic, which must be comparable, for one more user.
func (b *Budget) Join(topic any) *Share {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := b.shares[topic]
	if s == nil {
		s = &Share{budget: b, topic: topic}
		b.shares[topic] = s
	}
	s.users++
	return s
}

// Leave ends one use of a share, and withdraws that user's waiter. A grant may be under way.
func (s *Share) Leave(w Waiter) {
	b := s.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if before := s.waiters.Len(); before > 0 {
		s.waiters.Remove(w)
		b.waiting -= before - s.waiters.Len()
		if s.waiters.Len() == 0 {
			heap.Remove(&b.backlog, s.at)
		}
	}
	if s.users--; s.users == 0 {
		delete(b.shares, s.topic)
	}
}

// Take reports whether a message may be sent now. If not, w is granted later, after the earlier
// waiters of its topic.
func (s *Share) Take(bytes int, w Waiter, now time.Time) bool {
	b := s.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.waiters.Len() == 0 {
		if rest := b.allowance.after(s.allowance, bytes, now); rest.debt(now) == 0 {
			s.allowance = rest
			return true
		}
		if len(b.backlog) == 0 && b.bucket.debt(now) == 0 {
			b.bucket = b.common.after(b.bucket, bytes, now)
			return true
		}
		s.served = max(s.served, b.served) // an idle topic saves nothing up
		if heap.Push(&b.backlog, s); len(b.backlog) == 1 {
			b.wake()
		}
	}
	size, added := s.waiters.Put(w)
	if *size = bytes; added {
		b.waiting++
	}
	return false
}

// Waiting is the number of messages that wait for their turn.
func (b *Budget) Waiting() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.waiting
}

func (b *Budget) wake() {
	select {
	case b.wakeCh <- struct{}{}:
	default:
	}
}

// Run grants waiters until ctx ends.
func (b *Budget) Run(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		w, wait := b.next(time.Now())
		if w != nil {
			w.Granted()
			continue
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-b.wakeCh:
		case <-ctx.Done():
			return
		}
	}
}

// next charges and returns the waiter whose turn it is, or tells how long there is none.
func (b *Budget) next(now time.Time) (Waiter, time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.backlog) == 0 {
		return nil, time.Hour
	}
	if debt := b.bucket.debt(now); debt > 0 {
		return nil, debt
	}
	s := b.backlog[0]
	w, bytes, _ := s.waiters.Pop()
	b.waiting--
	b.bucket = b.common.after(b.bucket, bytes, now)
	b.served = s.served
	s.served += int64(bytes)
	if s.waiters.Len() == 0 {
		heap.Pop(&b.backlog)
	} else {
		heap.Fix(&b.backlog, 0)
	}
	return w, 0
}
