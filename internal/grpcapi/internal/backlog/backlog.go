// Package backlog orders the writes that a node finds in its sockets after a pause. They are all
// handled at once, each in its own goroutine, although their clients sent them seconds apart and
// have given up on some.
package backlog

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// readTime is what a node takes after a pause to read what arrived meanwhile.
	readTime = 500 * time.Millisecond
	// orderTime is for how long after a pause writes are ordered. It outlasts readTime on a busy node too.
	orderTime = 5 * time.Second
)

// Pauses knows when this process last went on after a pause, the zero time if it had none.
type Pauses interface{ Resumed() time.Time }

// Key is what a write replaces: all that a connection publishes in a service, or one persistent instance.
type Key struct {
	Connection string
	Service    registry.ServiceKey
	Persistent registry.Address
}

// Backlog lets the write that a client sent last count. It is safe for concurrent use, and takes no lock
// unless there has just been a pause.
type Backlog struct {
	pauses   Pauses
	arrivals atomic.Uint64
	writes   atomic.Pointer[writes] // nil outside orderTime
}

// writes has the newest write of each key.
type writes struct {
	mu     sync.Mutex
	newest map[Key]*write
}

type write struct {
	arrival uint64 // 0 for a call that arrived before the pause
	started bool   // guarded by writes.mu
	err     error  // set before done is closed
	done    chan struct{}
}

type arrivalKey struct{}

var errAbandoned = registry.ErrTimeout.Because("the caller gave up while this node was paused")

// New makes a Backlog.
func New(p Pauses) *Backlog { return &Backlog{pauses: p} }

// Arrive numbers a call. It must be called in the order in which a connection's calls were sent, and does not block.
func (b *Backlog) Arrive(ctx context.Context) context.Context {
	if time.Since(b.pauses.Resumed()) >= orderTime {
		return ctx
	}
	return context.WithValue(ctx, arrivalKey{}, b.arrivals.Add(1))
}

// Do calls run for a write, unless the client has sent a later one for the key: then it returns that one's outcome.
//
// A registration first waits until the backlog is read, and fails with registry.ErrTimeout if its caller
// turns out to have given up. That client may since have deregistered at another node.
func (b *Backlog) Do(ctx context.Context, key Key, registers bool, run func() error) (err error) {
	since := time.Since(b.pauses.Resumed())
	if since >= orderTime {
		if b.writes.Load() != nil {
			b.writes.Store(nil)
		}
		return run()
	}
	all, w := b.current(), &write{done: make(chan struct{})}
	w.arrival, _ = ctx.Value(arrivalKey{}).(uint64)
	all.add(key, w)
	defer func() { w.err = err; close(w.done) }()

	if registers && since < readTime && !clock.Sleep(ctx, readTime-since) {
		return errAbandoned
	}
	later := all.start(key, w, registers)
	if later == nil {
		return run()
	}
	select {
	case <-later.done:
		return later.err
	case <-ctx.Done():
		return errAbandoned
	}
}

func (b *Backlog) current() *writes {
	for {
		if all := b.writes.Load(); all != nil {
			return all
		}
		b.writes.CompareAndSwap(nil, &writes{newest: make(map[Key]*write)})
	}
}

func (all *writes) add(key Key, w *write) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if newest := all.newest[key]; newest == nil || newest.arrival <= w.arrival {
		all.newest[key] = w
	}
}

// start returns the later write that replaces w, or nil if w is to run. A deregistration also runs before
// a later write that is still held, since that one may be abandoned.
func (all *writes) start(key Key, w *write, registers bool) *write {
	all.mu.Lock()
	defer all.mu.Unlock()
	if newest := all.newest[key]; newest.arrival > w.arrival && (registers || newest.started) {
		return newest
	}
	w.started = true
	return nil
}
