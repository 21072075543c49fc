package conn

import (
	"context"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/coalesce"
)

// headStart is how long the response to a subscription has before a push may follow it. The Go SDK
// handles both at once, and may call the application back with the older list last. A repeat does
// not repair that, since it drops a list that is not newer than its cache.
const headStart = 100 * time.Millisecond

// holds are the deliveries of all connections that must not send for a moment. Every hold lasts
// for headStart, so they end in the order in which they began.
type holds struct {
	wakeCh chan struct{} // holds one

	// mu guards ends. Connections' locks may be held.
	mu   sync.Mutex
	ends coalesce.Queue[*delivery, time.Time]
}

func newHolds() *holds { return &holds{wakeCh: make(chan struct{}, 1)} }

// hold keeps a delivery from sending for headStart from now. It needs mu.
func (c *Conn) hold(d *delivery) {
	d.held = true
	h := c.table.holds
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ends.Remove(d)
	end, _ := h.ends.Put(d)
	*end = time.Now().Add(headStart)
	if h.ends.Len() == 1 {
		select {
		case h.wakeCh <- struct{}{}:
		default:
		}
	}
}

func (h *holds) remove(d *delivery) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ends.Remove(d)
}

// run ends holds until ctx ends.
func (h *holds) run(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		d, wait := h.first()
		if wait <= 0 {
			h.release(d)
			continue
		}
		timer.Reset(wait)
		select {
		case <-timer.C:
		case <-h.wakeCh:
		case <-ctx.Done():
			return
		}
	}
}

// first is the hold that ends next, and how long it still lasts.
func (h *holds) first() (*delivery, time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	d, end, found := h.ends.Peek()
	if !found {
		return nil, time.Hour
	}
	return d, time.Until(end)
}

// release ends the first hold, unless it was renewed or removed before the connection was locked.
func (h *holds) release(d *delivery) {
	d.conn.mu.Lock()
	defer d.conn.mu.Unlock()
	if first, wait := h.first(); first == d && wait <= 0 {
		h.remove(d)
		d.held = false
		d.conn.queue(d)
	}
}
