package inflight

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// A client must leave one byte free for every headroom bytes that it holds. So the largest holder is
	// refused first, and a client that is alone gets four fifths of a pool.
	headroom = 4
	// A stranger must leave so many bytes free for each that it holds, so alone it gets a third.
	strangerLeaves = 2
	// maxWait lets a burst pass, and is short beside the 3 s timeout of the SDKs.
	maxWait = time.Second
	// maxWaiters bounds the work of each Give.
	maxWaiters = 1024
)

// Pool counts reserved bytes by client. It is safe for concurrent use. A nil Pool grants everything.
type Pool struct {
	name  string
	limit int64

	mu      sync.Mutex
	used    int64
	held    map[Client]int64
	waiters []*waiter
	granted int64
	refused int64
	// The last refusal.
	lastRefused time.Time
	lastClient  Client
}

type waiter struct {
	client  Client
	bytes   int64
	granted chan struct{}
}

func newPool(name string, limit int64) *Pool {
	return &Pool{name: name, limit: limit, held: make(map[Client]int64)}
}

// TooLargeError refuses work that would not fit even on an idle node, so repeating it cannot help.
type TooLargeError struct{ text string }

func (e *TooLargeError) Error() string { return e.text }

// Take reserves bytes until Give. The error is a registry.ErrOverloaded that names the limit, or a
// *TooLargeError.
func (p *Pool) Take(c Client, bytes int64) error {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.grant(c, bytes) {
		return nil
	}
	return p.refuse(c, bytes)
}

// Wait is Take that waits up to a second for room, or until ctx ends. The caller must not hold much memory
// that it has not reserved.
func (p *Pool) Wait(ctx context.Context, c Client, bytes int64) error {
	return p.wait(ctx, c, bytes, maxWait)
}

func (p *Pool) wait(ctx context.Context, c Client, bytes int64, atMost time.Duration) error {
	if p == nil {
		return nil
	}
	w, err := p.enqueue(c, bytes)
	if w == nil {
		return err
	}
	timer := time.NewTimer(atMost)
	defer timer.Stop()
	select {
	case <-w.granted:
		return nil
	case <-timer.C:
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.waiters, w)
	if i < 0 { // granted meanwhile
		return nil
	}
	p.waiters = slices.Delete(p.waiters, i, i+1)
	return p.refuse(c, bytes)
}

// enqueue returns no waiter if it grants or refuses at once.
func (p *Pool) enqueue(c Client, bytes int64) (*waiter, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.grant(c, bytes) {
		return nil, nil
	}
	if bytes > p.Largest() || len(p.waiters) == maxWaiters {
		return nil, p.refuse(c, bytes)
	}
	w := &waiter{c, bytes, make(chan struct{})}
	p.waiters = append(p.waiters, w)
	return w, nil
}

// Give returns reserved bytes. They go first to the waiting clients that hold least.
func (p *Pool) Give(c Client, bytes int64) {
	if p == nil || bytes == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.used -= bytes
	if p.held[c] -= bytes; p.held[c] == 0 {
		delete(p.held, c)
	}
	slices.SortStableFunc(p.waiters, func(a, b *waiter) int { return cmp.Compare(p.held[a.client], p.held[b.client]) })
	p.waiters = slices.DeleteFunc(p.waiters, func(w *waiter) bool {
		if !p.grant(w.client, w.bytes) {
			return false
		}
		close(w.granted)
		return true
	})
}

// Largest is the most that one client can hold.
func (p *Pool) Largest() int64 {
	if p == nil {
		return 1 << 62
	}
	return p.limit / (headroom + 1) * headroom
}

// Room is the most that a client which holds nothing can take now.
func (p *Pool) Room() int64 {
	if p == nil {
		return p.Largest()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return (p.limit - p.used) / (headroom + 1) * headroom
}

// grant needs mu.
func (p *Pool) grant(c Client, bytes int64) bool {
	if bytes <= 0 {
		return true
	}
	held := p.held[c] + bytes
	if p.limit-p.used-bytes < held/headroom || c.Stranger && p.limit-p.used-bytes < held*strangerLeaves {
		return false
	}
	p.held[c] = held
	p.used += bytes
	p.granted += bytes
	return true
}

// refuse needs mu.
func (p *Pool) refuse(c Client, bytes int64) error {
	p.refused++
	p.lastRefused, p.lastClient = time.Now(), Client{User: strings.Clone(c.User), Addr: strings.Clone(c.Addr)}
	if bytes > p.Largest() {
		return &TooLargeError{fmt.Sprintf("too large for this node: it would hold %s of memory in all, and one client may use %s of the %s memory "+
			"(--%s-memory, %s); ask for less, or raise that flag or the node's memory limit", size(bytes), size(p.Largest()), p.name, p.name, size(p.limit))}
	}
	advice := "try again later"
	if c.Stranger {
		advice += ", or send a token in the header or the query: a caller gets more once it is authenticated"
	}
	return registry.ErrOverloaded.Because(fmt.Sprintf("not enough %s memory on this node (--%s-memory, %s): %s is in use, %s by this account and address, "+
		"which ask for %s more; %s", p.name, p.name, size(p.limit), size(p.used), size(p.held[c]), size(bytes), advice))
}

// tooLarge refuses work whose reservations add up to more than Largest.
func (p *Pool) tooLarge(c Client, bytes int64) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.refuse(c, bytes)
}

func size(bytes int64) string { return humanize.IBytes(uint64(bytes)) }

// Stats describe a pool. Sizes are in bytes.
type Stats struct {
	// Name is "request" or "subscription".
	Name        string
	Limit, Used int64
	// Granted is the sum of all reservations since the start, and Refused the number of refusals.
	Granted, Refused int64
	// LastRefused is the time of the last refusal, and LastClient who got it.
	LastRefused time.Time
	LastClient  Client
}

// Stats are the pool's present figures.
func (p *Pool) Stats() Stats {
	if p == nil {
		return Stats{}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return Stats{p.name, p.limit, p.used, p.granted, p.refused, p.lastRefused, p.lastClient}
}

// Stats are the figures of both pools.
func (a Allowance) Stats() []Stats { return []Stats{a.Requests.Stats(), a.Subscriptions.Stats()} }
