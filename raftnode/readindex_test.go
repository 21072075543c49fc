package raftnode

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode/readindex"
)

// TestReadIndex_LeadershipOfALaterTermProvesNothing: a node that lost its leadership and
// won it again before it dealt with the loss passes Raft's check, but what it read in the
// old term may lack what another leader wrote in between.
func TestReadIndex_LeadershipOfALaterTermProvesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startCluster(t, 1, nil).nodes[0]
		term := n.proposer.Term()
		if err := n.VerifyLeader(context.Background()); err != nil {
			t.Fatalf("in its own term: %v", err)
		}
		n.proposer.Open(term - 1)
		defer n.proposer.Open(term)
		if err := n.VerifyLeader(context.Background()); !errors.Is(err, registry.ErrNotLeader) {
			t.Errorf("in a later one: %v", err)
		}
		if n.reader.Confirmed(nil) {
			t.Error("confirmed without a round")
		}
		if _, err := n.reader.Here(context.Background()); !errors.Is(err, registry.ErrNotLeader) {
			t.Errorf("read index: %v", err)
		}
	})
}

// TestVerifyLeader_OfALeaderThatOthersHaveLeft: Raft's own check takes the answer to a
// heartbeat sent before it for one to it, and so proved, after a pause, a leadership that
// had ended. What counts is that a majority is in the leader's term since the check began.
func TestVerifyLeader_OfALeaderThatOthersHaveLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		n := c.nodes[c.leader()]
		term := n.proposer.Term()
		if err := n.VerifyLeader(context.Background()); err != nil {
			t.Fatalf("of the leader: %v", err)
		}
		n.proposer.Open(term - 1)
		if err := n.VerifyLeader(context.Background()); !errors.Is(err, registry.ErrNotLeader) {
			t.Errorf("in a term that the others have left: %v", err)
		}
		n.proposer.Open(term)
		for i, other := range c.nodes {
			if other != n {
				c.stop(i)
			}
		}
		if err := n.VerifyLeader(context.Background()); !errors.Is(err, registry.ErrNotLeader) {
			t.Errorf("with nobody there: %v", err)
		}
	})
}

// The leader reaches nobody, so only the term in the request can confirm it.
func TestPropose_SendersTermConfirmsTheLeader(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, func(i int, o *Options) {
			o.Unchanged = func(command.Register) (command.Result, bool) { return command.Result{Index: 1}, true }
		})
		leader, follower := c.nodes[c.leader()], c.nodes[c.follower()]
		encoded, err := codec.EncodeCommand(instance(1))
		if err != nil {
			t.Fatal(err)
		}
		answered := func(sender *peerpb.TermResponse) bool {
			resp, err := (&server{node: leader.Node}).Propose(t.Context(), &peerpb.ProposeRequest{
				Commands: encoded, Lengths: []uint32{uint32(len(encoded))}, RemainingMs: []uint32{50}, SenderTerm: sender,
			})
			return err == nil && slices.Equal(resp.Index, []uint64{1})
		}
		sender := readindex.Term(follower.local)
		c.cutOff(c.leader(), true)
		if !answered(sender) {
			t.Error("two of three voters in one term are no majority")
		}
		if sender.Term++; answered(sender) {
			t.Error("confirmed by a node that has left the term")
		}
		if answered(nil) {
			t.Error("confirmed by nobody")
		}
	})
}

// A follower may apply an entry before the leader does, and show it to a linearizable read.
func TestReadIndex_CoversWhatIsCommittedButNotAppliedOnTheLeader(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, follower := c.nodes[c.leader()], c.nodes[c.follower()]
		release := make(chan struct{})
		leader.fsm.held.Store(&release)
		var write sync.WaitGroup
		write.Go(func() { _, _ = leader.Propose(t.Context(), instance(1)) })
		defer write.Wait()
		eventually(t, wait.Patience, "the follower shows the write", func() error {
			follower.fsm.mu.Lock()
			defer follower.fsm.mu.Unlock()
			if len(follower.fsm.state.Instances) == 0 {
				return errors.New("not yet")
			}
			return nil
		})
		shown := follower.fsm.Applied()

		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		if index, err := leader.ReadIndex(ctx); err == nil && index < shown {
			t.Errorf("read index %d after a follower has shown %d", index, shown)
		}
		close(release)
		if index, err := leader.ReadIndex(t.Context()); err != nil || index < shown {
			t.Errorf("read index %d, %v, want at least %d", index, err, shown)
		}
	})
}

// The state machine is never given a barrier or a no-op, so a read must not wait for one.
func TestReadIndex_DoesNotWaitForRaftsOwnEntries(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n := startCluster(t, 1, nil).nodes[0]
		if err := n.local.Raft().Barrier(0).Error(); err != nil {
			t.Fatal(err)
		}
		if index, err := n.ReadIndex(t.Context()); err != nil || index > n.fsm.Applied() {
			t.Errorf("read index %d, %v; applied is %d", index, err, n.fsm.Applied())
		}
	})
}
