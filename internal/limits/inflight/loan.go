package inflight

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// FreeCalls is how many concurrent requests of a Connection each get callBytes that are not counted against
	// the pool, so that small calls go on when it is full. Such an allowance is called a place.
	FreeCalls = 16 + freeWaiters
	callBytes = 32 << 10
	// freeWaiters is how many requests of a Connection may wait for the pool while they are not counted.
	freeWaiters = 4
)

// Connection is a connection that carries many requests at a time, whose Loans share its Free bytes.
// It is safe for concurrent use.
type Connection struct {
	port *Port
	addr string
	user atomic.Pointer[string]
	free atomic.Int64 // how much of Free is in use

	places  chan struct{} // has an element for each that is taken
	waiters atomic.Int32  // see freeWaiters
}

// Connect makes a Connection from an IP address.
func (p *Port) Connect(addr string) *Connection {
	return &Connection{port: p, addr: addr, places: make(chan struct{}, FreeCalls)}
}

// Identify names the connection's user. The first name stays.
func (c *Connection) Identify(user string) { c.user.CompareAndSwap(nil, &user) }

// Identified reports whether the user is known.
func (c *Connection) Identified() bool { return c.user.Load() != nil }

// Client is whose the connection's reservations are.
func (c *Connection) Client() Client {
	if user := c.user.Load(); user != nil {
		return Client{User: *user, Addr: c.addr}
	}
	return Client{Addr: c.addr}
}

func (c *Connection) takeFree(bytes int64) bool {
	for {
		used := c.free.Load()
		if used+bytes > Free {
			return false
		}
		if c.free.CompareAndSwap(used, used+bytes) {
			return true
		}
	}
}

// Loan is the memory of one request of a Connection. It lies either within its place and the connection's
// Free bytes, or wholly in the pool, so that large requests leave both to small ones.
// It is not safe for concurrent use.
type Loan struct {
	conn    *Connection
	bytes   int64
	placed  bool
	again   bool // see Again
	counted bool
	atMost  time.Duration // see WaitAtMost
	client  Client        // to whom bytes are counted
	shared  *shared
	sharer  Client
}

// Loan starts an empty loan.
func (c *Connection) Loan() Loan { return Loan{conn: c} }

// TryPlace gives an empty loan a place if one is free. It keeps it until Release or until it is counted.
func (l *Loan) TryPlace() bool {
	select {
	case l.conn.places <- struct{}{}:
		l.placed = true
	default:
	}
	return l.placed
}

// WaitPlace is TryPlace that waits up to a second, or until ctx ends.
func (l *Loan) WaitPlace(ctx context.Context) bool {
	timer := time.NewTimer(maxWait)
	defer timer.Stop()
	select {
	case l.conn.places <- struct{}{}:
		l.placed = true
	case <-timer.C:
	case <-ctx.Done():
	}
	return l.placed
}

func (l *Loan) leavePlace() {
	if l.placed {
		l.placed = false
		<-l.conn.places
	}
}

// ofFree is how much of the connection's Free bytes the loan needs to hold some bytes without the pool.
func (l *Loan) ofFree(bytes int64) int64 {
	if l.placed {
		return max(bytes-callBytes, 0)
	}
	return bytes
}

// Bytes is how much is held, without a shared buffer.
func (l *Loan) Bytes() int64 { return l.bytes }

// Counted reports whether the loan draws on the pool.
func (l *Loan) Counted() bool { return l.counted || l.shared != nil }

// Take reserves more bytes, or fails at once like Pool.Take.
func (l *Loan) Take(bytes int64) error {
	more, err := l.beyond(bytes)
	if more == 0 {
		return err
	}
	return l.count(bytes, l.ask(l.client, more))
}

// Again says whether the loan is for work that was refused before, whose refusals are not counted again.
func (l *Loan) Again(again bool) { l.again = again }

// ask is Pool.Take.
func (l *Loan) ask(c Client, bytes int64) error {
	pool := l.conn.port.pool
	switch {
	case !l.again || bytes > pool.Largest():
		return pool.Take(c, bytes)
	case pool.try(c, bytes):
		return nil
	}
	return registry.ErrOverloaded
}

// Try is Take for a caller who will Wait if it fails. It does not count as a refusal.
func (l *Loan) Try(bytes int64) bool {
	pool := l.conn.port.pool
	if l.bytes+bytes > pool.Largest() {
		return false
	}
	more, _ := l.beyond(bytes) // not too large
	return more == 0 || pool.try(l.client, more) && l.count(bytes, nil) == nil
}

// TryPool is Try that leaves the connection's Free bytes alone: it moves the loan into the pool.
func (l *Loan) TryPool(bytes int64) bool {
	if l.counted {
		return l.Try(bytes)
	}
	l.client = l.conn.Client()
	return l.conn.port.pool.try(l.client, l.bytes+bytes) && l.count(bytes, nil) == nil
}

func (p *Pool) try(c Client, bytes int64) bool {
	if p == nil {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.grant(c, bytes)
}

// Wait reserves more bytes like Pool.Wait. A loan moves into the pool to wait. Few of those that cannot may
// wait, since they keep their places.
func (l *Loan) Wait(ctx context.Context, bytes int64) error {
	more, err := l.beyond(bytes)
	if more == 0 {
		return err
	}
	pool := l.conn.port.pool
	switch {
	case l.counted:
	case l.bytes > 0 && l.TryPool(0):
		more = bytes
	default:
		defer l.conn.waiters.Add(-1)
		if l.conn.waiters.Add(1) > freeWaiters {
			return l.count(bytes, pool.Take(l.client, more))
		}
	}
	return l.count(bytes, pool.wait(ctx, l.client, more, cmp.Or(l.atMost, maxWait)))
}

// WaitAtMost shortens each later Wait of the loan, for work whose caller is better served by a quick refusal.
func (l *Loan) WaitAtMost(d time.Duration) { l.atMost = d }

// beyond takes some bytes more from the free ones, or else tells how much the pool must grant.
func (l *Loan) beyond(bytes int64) (more int64, err error) {
	if bytes <= 0 || l.takeFree(bytes) {
		return 0, nil
	}
	pool, client := l.conn.port.pool, l.conn.Client()
	if l.bytes+bytes > pool.Largest() {
		return 0, pool.tooLarge(client, l.bytes+bytes)
	}
	if l.counted && pool != nil && client != l.client {
		pool.move(l.client, client, l.bytes)
	}
	if l.client = client; l.counted {
		return bytes, nil
	}
	return l.bytes + bytes, nil
}

func (l *Loan) takeFree(bytes int64) bool {
	if l.counted || !l.conn.takeFree(l.ofFree(l.bytes+bytes)-l.ofFree(l.bytes)) {
		return false
	}
	l.bytes += bytes
	return true
}

// count notes that the pool granted the loan with some bytes more, unless err says otherwise.
func (l *Loan) count(bytes int64, err error) error {
	if err != nil {
		return err
	}
	if !l.counted {
		l.conn.free.Add(-l.ofFree(l.bytes))
		l.leavePlace()
	}
	l.bytes, l.counted = l.bytes+bytes, true
	return nil
}

// Give returns some of the held bytes.
func (l *Loan) Give(bytes int64) {
	if bytes = min(bytes, l.bytes); bytes <= 0 {
		return
	}
	if l.bytes -= bytes; l.counted {
		l.conn.port.pool.Give(l.client, bytes)
		l.counted = l.bytes > 0
	} else {
		l.conn.free.Add(l.ofFree(l.bytes) - l.ofFree(l.bytes+bytes))
	}
}

// Resize takes or gives so that the loan holds so many bytes.
func (l *Loan) Resize(bytes int64) error {
	l.Give(l.bytes - bytes)
	return l.Take(bytes - l.bytes)
}

// Release returns all that is held. The loan can be used again.
func (l *Loan) Release() {
	l.Give(l.bytes)
	l.leavePlace()
	if l.shared != nil {
		l.conn.port.leave(l.shared, l.sharer)
		l.shared = nil
	}
}
