package raftnode

import (
	"context"

	"github.com/hashicorp/raft"
)

// offsetFSM is an FSM whose indexes lie ahead of Raft's, because restores have added an offset.
// Results, reads and peers use the FSM's indexes. Only what names an entry to Raft leaves the
// offset out.
type offsetFSM interface {
	IndexOffset() uint64
	// LogApplied and WaitLogApplied are Applied and WaitApplied by Raft's indexes.
	LogApplied() uint64
	WaitLogApplied(ctx context.Context, logIndex uint64) error
}

// logPosition is the progress of an FSM by Raft's indexes.
type logPosition struct{ fsm offsetFSM }

func logPositionOf(fsm FSM) logPosition {
	if f, has := fsm.(offsetFSM); has {
		return logPosition{f}
	}
	return logPosition{withoutOffset{fsm}}
}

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

// withoutOffset is an FSM that uses Raft's indexes.
type withoutOffset struct{ FSM }

func (withoutOffset) IndexOffset() uint64 { return 0 }

func (f withoutOffset) LogApplied() uint64 { return f.Applied() }

func (f withoutOffset) WaitLogApplied(ctx context.Context, logIndex uint64) error {
	return f.WaitApplied(ctx, logIndex)
}
