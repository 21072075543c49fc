package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
)

// establish proposes the first command of the term and waits until it is applied:
// from then on this node's state holds everything that was ever acknowledged. It then raises a feature level
// that is too low to serve. When either does not work leadership is given away instead of being held without use.
func (l *leadership) establish(ctx context.Context, r *raft.Raft, number uint64) bool {
	l.checkClock(ctx)
	for try := 1; ctx.Err() == nil; try++ {
		err := l.startTerm(ctx, r, number)
		if err == nil {
			return true
		}
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) || errors.Is(err, raft.ErrRaftShutdown) {
			return false
		}
		if ctx.Err() != nil {
			return false
		}
		l.log.Warn("term could not be established", "term", number, "try", try, "err", err)
		l.transfer.TermRefused(err)
		l.transfer.Hand(ctx, successorAfter(err))
		select {
		case <-ctx.Done():
		case <-time.After(l.opts.ElectionTimeout):
		}
	}
	return false
}

// successorAfter is the voter that should lead after a term has failed with err, or nil for Raft's choice.
func successorAfter(err error) *raft.Server {
	if older, is := errors.AsType[*olderVoterError](err); is {
		return &older.voter
	}
	return nil
}

func (l *leadership) startTerm(ctx context.Context, r *raft.Raft, number uint64) error {
	err := l.commit(r, number, command.TermStart{Term: number, Node: l.local.Node, Level: featureLevel})
	if err != nil {
		return fmt.Errorf("start term %d: %w", number, err)
	}
	return l.reachMinLevel(ctx, r, number)
}

// commit takes a command into the log while the proposer is still closed, and waits until it is applied.
func (l *leadership) commit(r *raft.Raft, term uint64, cmd command.Command) error {
	encoded, err := codec.EncodeCommand(cmd)
	if err != nil {
		return err
	}
	entry := codec.PackEntry(l.local.Node, term, l.now().UnixMilli(), [][]byte{encoded})
	future := r.ApplyLog(raft.Log{Data: entry}, proposer.EnqueueTimeout)
	if err := future.Error(); err != nil {
		return err
	}
	applied, ok := future.Response().(proposer.Applied)
	if !ok || len(applied.Results) != 1 {
		return errors.New("the state machine gave no result")
	}
	if refusal := applied.Results[0].Err; refusal != nil {
		return refusal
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
