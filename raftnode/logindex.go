package raftnode

import (
	"context"

	"github.com/hashicorp/raft"
)

// logPosition is the progress of an FSM by Raft's indexes.
type logPosition struct{ fsm FSM }

func (p logPosition) Offset() uint64 { return p.fsm.IndexOffset() }

func (p logPosition) Applied() uint64 { return p.fsm.LogApplied() }

func (p logPosition) WaitApplied(ctx context.Context, logIndex uint64) error {
	return p.fsm.WaitLogApplied(ctx, logIndex)
}

// appliedLog is Raft's log with the position of the FSM in it.
type appliedLog struct {
	raft.LogStore
	logPosition
}
