package server

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// overrideInterval is how often the leader looks for overrides whose time is over.
const overrideInterval = 500 * time.Millisecond

// overrideExpirer removes overrides at their time limit. All fields are needed.
type overrideExpirer struct {
	// due tells whether an override ends at or before a time in milliseconds since 1970.
	due func(now int64) bool
	// propose commits a command while this node leads in term.
	propose func(ctx context.Context, term uint64, c command.Command) (command.Result, error)
	// now is the wall clock.
	now func() time.Time
	log hclog.Logger
}

// lead runs for one term and returns when ctx ends. It writes to the log only when something is due.
func (e overrideExpirer) lead(ctx context.Context, term uint64) {
	ticker := time.NewTicker(overrideInterval)
	defer ticker.Stop()
	for failing := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := e.expire(ctx, term)
		if err != nil && !failing && ctx.Err() == nil {
			e.log.Warn("expired overrides stay until the log takes their removal", "err", err)
		}
		failing = err != nil
	}
}

func (e overrideExpirer) expire(ctx context.Context, term uint64) error {
	for now := e.now().UnixMilli(); e.due(now); {
		if _, err := e.propose(ctx, term, command.OverrideExpire{Term: term, Now: now}); err != nil {
			return err
		}
	}
	return nil
}
