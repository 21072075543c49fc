package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
	"github.com/rollcall-io/rollcall/registry/command"
)

// establish proposes the first command of the term and waits until it is applied:
// from then on this node's state holds everything that was ever acknowledged. When that
// does not work leadership is given away instead of being held without use.
func (l *leadership) establish(ctx context.Context, r *raft.Raft, number uint64) bool {
	l.checkClock(ctx)
	for try := 1; ctx.Err() == nil; try++ {
		err := l.startTerm(r, number)
		if err == nil {
			return true
		}
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) || errors.Is(err, raft.ErrRaftShutdown) {
			return false
		}
		l.log.Warn("term could not be established", "term", number, "try", try, "err", err)
		l.transfer.TermRefused(err)
		l.transfer.Hand(ctx, nil)
		select {
		case <-ctx.Done():
		case <-time.After(l.opts.ElectionTimeout):
		}
	}
	return false
}

func (l *leadership) startTerm(r *raft.Raft, number uint64) error {
	command, err := codec.EncodeCommand(command.TermStart{Term: number, Node: l.local.Node, Level: featureLevel})
	if err != nil {
		return fmt.Errorf("start term %d: %w", number, err)
	}
	entry := codec.PackEntry(l.local.Node, number, l.now().UnixMilli(), [][]byte{command})
	future := r.ApplyLog(raft.Log{Data: entry}, proposer.EnqueueTimeout)
	if err := future.Error(); err != nil {
		return fmt.Errorf("start term %d: %w", number, err)
	}
	applied, ok := future.Response().(proposer.Applied)
	if !ok || len(applied.Results) != 1 {
		return fmt.Errorf("start term %d: the state machine gave no result", number)
	}
	if applied.Results[0].Err != nil {
		return fmt.Errorf("start term %d: %w", number, applied.Results[0].Err)
	}
	return nil
}

// waitStep is the unit in which the time of a wait is counted.
const waitStep = 100 * time.Millisecond

// waitFor waits for the end of a channel; false when it takes more than timeout's worth of ticks,
// which come every waitStep. A process that is paused misses ticks, so the pause does not count.
func waitFor(done <-chan struct{}, ticks <-chan time.Time, timeout time.Duration) bool {
	for waited := time.Duration(0); waited < timeout; waited += waitStep {
		select {
		case <-done:
			return true
		case <-ticks:
		}
	}
	return false
}
