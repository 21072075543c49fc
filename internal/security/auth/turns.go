package auth

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// hashesAtOnce bounds how many passwords are hashed at a time: each takes a core for
	// tens of milliseconds. maxWaiting bounds those that wait for their turn, maxWait how
	// long one does.
	hashesAtOnce = 2
	maxWaiting   = 512
	maxWait      = 10 * time.Second
)

// turns is the line before the hashing of passwords. Who is next is decided in two ways,
// one after the other: who failed least, and of those the newest, so that a right first
// login passes a flood of wrong ones; and the addresses in turn, so that nobody waits for
// ever. Whoever has to wait after wrong tries has no turn before. It has no goroutine: who
// waits or is done looks who is next.
type turns struct {
	now    func() time.Time
	atOnce int

	mu      sync.Mutex
	failed  failures
	flood   flood
	waiting []*waiter // in the order in which they came
	lines   map[string]*line
	hashing int
	taken   uint64 // turns so far
	joined  uint64 // lines that were put at the end of the ring so far
}

// waiter is one who waits. granted and refused are told apart under the lock.
type waiter struct {
	caller
	ready            chan struct{} // closed when it was granted or refused
	granted, refused bool
}

// line is the waiters of one address; place is where it stands in the ring of addresses,
// lowest first.
type line struct {
	waiters int
	place   uint64
}

func (t *turns) init(now func() time.Time) {
	t.now, t.atOnce, t.lines = now, hashesAtOnce, make(map[string]*line)
	t.failed.init()
}

// take waits for a turn, which ends with right, wrong or done. The error is that of ctx, or
// registry.ErrOverloaded: others wait with more right, or it took maxWait.
func (t *turns) take(ctx context.Context, c caller) error {
	w := t.join(c)
	longest := time.NewTimer(maxWait)
	defer longest.Stop()
	for {
		again := time.NewTimer(t.look(w))
		select {
		case <-w.ready:
			again.Stop()
			if w.refused {
				return registry.ErrOverloaded
			}
			return nil
		case <-again.C: // its wait after wrong tries may be over
		case <-longest.C:
			again.Stop()
			return t.leave(w, registry.ErrOverloaded)
		case <-ctx.Done():
			again.Stop()
			return t.leave(w, ctx.Err())
		}
	}
}

// join puts a caller into the line, and somebody out of it when it is full.
func (t *turns) join(c caller) *waiter {
	w := &waiter{caller: c, ready: make(chan struct{})}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waiting = append(t.waiting, w)
	l := t.lines[c.address]
	if l == nil {
		l = &line{place: t.joined}
		t.joined++
		t.lines[c.address] = l
	}
	l.waiters++
	if len(t.waiting) > maxWaiting {
		out := t.worst()
		t.remove(out)
		out.refused = true
		close(out.ready)
	}
	return w
}

// look gives turns to whom they are due, and is after what time w should look again: it
// may be the only one whom nobody else wakes.
func (t *turns) look(w *waiter) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.grant()
	if wait, _ := t.failed.of(w.caller, t.now()); wait > 0 {
		return wait
	}
	return maxWait
}

// leave is a waiter who gives up. A turn that it got meanwhile goes to another.
func (t *turns) leave(w *waiter, why error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case w.granted:
		t.hashing--
		t.grant()
	case !w.refused:
		t.remove(w)
	}
	return why
}

// done ends a turn in which nothing was proven.
func (t *turns) done() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.end()
}

// right ends the turn of a right password.
func (t *turns) right(c caller) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failed.forget(c)
	t.end()
}

// wrong ends the turn of a wrong one, and is how long the next try of the caller waits.
func (t *turns) wrong(c caller) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	wait := t.failed.add(c, now) // before anybody else of that caller has a turn
	t.flood.add(now)
	t.end()
	return wait
}

func (t *turns) end() {
	t.hashing--
	t.grant()
}

// grant gives turns while there are any and somebody may have one.
func (t *turns) grant() {
	for t.hashing < t.atOnce {
		w := t.next()
		if w == nil {
			return
		}
		t.remove(w)
		l := t.lines[w.address]
		if l != nil { // others of that address wait: behind the other addresses
			l.place = t.joined
			t.joined++
		}
		t.failed.tries(w.caller, t.now())
		t.taken++
		t.hashing++
		w.granted = true
		close(w.ready)
	}
}

// remove takes a waiter out of the line.
func (t *turns) remove(w *waiter) {
	if i := slices.Index(t.waiting, w); i >= 0 {
		t.waiting = slices.Delete(t.waiting, i, i+1)
	}
	if l := t.lines[w.address]; l.waiters > 1 {
		l.waiters--
	} else {
		delete(t.lines, w.address)
	}
}
