package grpcapi

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// floorLog is a stamps.Log.
type floorLog struct{ opts *Options }

func (l floorLog) LastTime() int64 { return l.opts.State.LastTime() }

func (l floorLog) HasLeader() bool { return l.opts.Condition() == roster.Serving }

func (l floorLog) Advance(ctx context.Context) error {
	result, err := l.opts.Writer.Propose(ctx, command.NoOp{})
	if err != nil {
		return err
	}
	return l.opts.State.WaitApplied(ctx, result.Index)
}
