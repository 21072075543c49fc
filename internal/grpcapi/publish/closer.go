package publish

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// anyPublish as the index of a close means whatever the session published: its connection
// is this node's, its id is never used again, and none of its publishes is under way.
const anyPublish = math.MaxUint64

// closer gathers the sessions of ended connections and closes many with one command. What
// cannot be closed now, for want of a leader, stays for later.
type closer struct {
	m      *Manager
	wakeCh chan struct{} // holds one

	mu      sync.Mutex
	waiting map[string]struct{}
}

func (c *closer) add(id string) {
	c.mu.Lock()
	if c.waiting == nil {
		c.waiting = make(map[string]struct{})
	}
	c.waiting[id] = struct{}{}
	c.mu.Unlock()
	select {
	case c.wakeCh <- struct{}{}:
	default:
	}
}

func (c *closer) has(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, waits := c.waiting[id]
	return waits
}

// batch is what the next command closes. A session that hides its client's old claims stays until the
// verdict on them: its instances are listed until then anyway, and would go back to older values.
func (c *closer) batch() []registry.SessionRef {
	c.mu.Lock()
	ids := slices.Collect(maps.Keys(c.waiting))
	c.mu.Unlock()
	items := make([]registry.SessionRef, 0, min(len(ids), registry.MaxSessionClose))
	for _, id := range ids {
		if len(items) == registry.MaxSessionClose {
			break
		}
		if !c.m.opts.State.HidesOldClaims(id) {
			items = append(items, registry.SessionRef{ID: id, Published: anyPublish})
		}
	}
	return items
}

func (c *closer) remove(items []registry.SessionRef) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, item := range items {
		delete(c.waiting, item.ID)
	}
}

// depth is how many sessions wait to be closed.
func (c *closer) depth() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting)
}

// run closes what waits until ctx ends.
func (c *closer) run(ctx context.Context) error {
	for {
		select {
		case <-c.wakeCh:
		case <-ctx.Done():
			return ctx.Err()
		}
		pause := c.m.opts.RetryFirst
		for delay := c.m.opts.CloseDelay; c.depth() > 0; {
			if !clock.Sleep(ctx, delay) {
				return ctx.Err()
			}
			if c.closeBatch(ctx) {
				delay, pause = c.m.opts.CloseDelay, c.m.opts.RetryFirst
				continue
			}
			delay, pause = pause, min(2*pause, c.m.opts.RetryMost)
		}
	}
}

// closeBatch closes as many as fit in one command; false when that failed for now.
func (c *closer) closeBatch(ctx context.Context) bool {
	items := c.batch()
	if len(items) == 0 {
		return true
	}
	limited, cancel := context.WithTimeout(ctx, c.m.opts.CommandTimeout)
	defer cancel()
	_, err := c.m.opts.Writer.Propose(limited, command.SessionClose{Items: items})
	var refused *registry.Error
	if err != nil && !(errors.As(err, &refused) && Permanent(err)) {
		c.m.opts.Logger.Debug("sessions are not closed yet", "sessions", len(items), "err", err)
		return false
	}
	if err != nil {
		c.m.opts.Logger.Error("sessions cannot be closed; they end with their time", "sessions", len(items), "err", err)
	}
	c.m.metrics.closed.Add(float64(len(items)))
	c.remove(items)
	return true
}
