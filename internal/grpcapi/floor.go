package grpcapi

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// newFloor is nil for a State that does not tell the time of its entries.
func newFloor(o *Options) *stamps.Floor {
	state, dated := o.State.(publish.ClaimState)
	if !dated {
		return nil
	}
	return stamps.NewFloor(floorLog{state, o})
}

// floorLog is a stamps.Log.
type floorLog struct {
	publish.ClaimState
	opts *Options
}

func (l floorLog) HasLeader() bool { return l.opts.Condition() == roster.Serving }

func (l floorLog) Advance(ctx context.Context) error {
	result, err := l.opts.Writer.Propose(ctx, command.NoOp{})
	if err != nil {
		return err
	}
	return l.opts.State.WaitApplied(ctx, result.Index)
}
