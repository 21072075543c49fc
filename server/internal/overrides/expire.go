// Package overrides is the leader's job that ends overrides at their time limit.
package overrides

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// interval is how often the leader looks for overrides whose time is over.
const interval = 500 * time.Millisecond

// Expirer removes overrides at their time limit. All fields are needed.
type Expirer struct {
	// Due tells whether an override ends at or before a time in milliseconds since 1970.
	Due func(now int64) bool
	// Propose commits a command while this node leads in term.
	Propose func(ctx context.Context, term uint64, c command.Command) (command.Result, error)
	// Now is the wall clock.
	Now func() time.Time
	Log hclog.Logger
}

// Lead runs for one term and returns when ctx ends. It writes to the log only when something is due.
func (e Expirer) Lead(ctx context.Context, term uint64) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for failing := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := e.expire(ctx, term)
		if err != nil && !failing && ctx.Err() == nil {
			e.Log.Warn("expired overrides stay until the log takes their removal", "err", err)
		}
		failing = err != nil
	}
}

func (e Expirer) expire(ctx context.Context, term uint64) error {
	for now := e.Now().UnixMilli(); e.Due(now); {
		if _, err := e.Propose(ctx, term, command.OverrideExpire{Term: term, Now: now}); err != nil {
			return err
		}
	}
	return nil
}
