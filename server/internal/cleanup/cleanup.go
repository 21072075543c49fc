// Package cleanup is the leader's job that removes services which a registration made and which
// have had no instances for some time. No goroutine outlives a call.
package cleanup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// interval is how often the leader looks for services to remove.
	interval = 5 * time.Second
	// inFlight is how many removals are proposed at once. The proposer packs them into few log
	// entries, and lets the writes of clients go first.
	inFlight = 512
	// perLook bounds the removals after one look at the state, which sorts all that are due.
	perLook = 32 * inFlight
)

// State finds the services that have been empty since a time in milliseconds, the oldest first.
type State interface {
	EmptyServices(before int64, limit int) []command.ServiceDelete
}

// Leader commits a command while this node leads in term.
type Leader interface {
	ProposeAsLeader(ctx context.Context, term uint64, c command.Command) (command.Result, error)
}

// Cleaner removes services that have been empty for TTL; 0 keeps them. Each removal is guarded by
// the service's revision, so a registration in between wins.
type Cleaner struct {
	State  State
	Leader Leader
	TTL    time.Duration
	Now    func() time.Time
	Log    hclog.Logger
}

// Lead runs for one term and returns when ctx ends.
func (c Cleaner) Lead(ctx context.Context, term uint64) {
	if c.TTL == 0 {
		return
	}
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if err := c.removeDue(ctx, term); err != nil && ctx.Err() == nil {
			c.Log.Warn("empty services stay for now", "err", err)
		}
	}
}

// removeDue removes all that is due now, and stops at the first failure.
func (c Cleaner) removeDue(ctx context.Context, term uint64) error {
	before := c.Now().Add(-c.TTL).UnixMilli()
	for {
		due := c.State.EmptyServices(before, perLook)
		if err := c.remove(ctx, term, due); err != nil || len(due) < perLook {
			return err
		}
	}
}

func (c Cleaner) remove(ctx context.Context, term uint64, due []command.ServiceDelete) error {
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(inFlight)
	for _, removal := range due {
		if failed.Err() != nil {
			break
		}
		group.Go(func() error {
			_, err := c.Leader.ProposeAsLeader(ctx, term, removal)
			if refused, ok := errors.AsType[*registry.Error](err); err == nil || ok && refused.Code == registry.CodeGuardFailed {
				return nil
			}
			return fmt.Errorf("remove %s: %w", removal.Key, err)
		})
	}
	return errors.Join(group.Wait(), ctx.Err())
}
