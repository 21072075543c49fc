package raftnode

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// TestTransfer_LoopUnderLoadLosesNoAcknowledgedWrite hands leadership round while many
// write on all nodes.
func TestTransfer_LoopUnderLoadLosesNoAcknowledgedWrite(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		f := startFaulty(t, nil)
		for _, disk := range f.disks {
			disk.setSlow(7 * time.Millisecond) // so that each transfer meets writes in flight
		}
		stop := f.loadEvery(10*time.Millisecond, 0, 1, 2, 0, 1, 2, 0, 1, 2, 0, 1, 2)
		for round := range 15 {
			eventually(t, 30*time.Second, "writes in between", func() error {
				f.mu.Lock()
				defer f.mu.Unlock()
				if len(f.acked) < 10*round {
					return fmt.Errorf("%d acknowledged in round %d", len(f.acked), round)
				}
				return nil
			})
			l := f.nodes[f.leader()]
			_, term, _ := l.Leader()
			if err := l.transfer.Hand(context.Background(), nil); err != nil {
				t.Errorf("transfer %d: %v", round, err)
				break
			}
			eventually(t, 15*time.Second, "another term", func() error {
				if _, now, _ := f.nodes[f.leader()].Leader(); now == term {
					return errors.New("same term")
				}
				return nil
			})
		}
		stop()
		if len(f.failed) > 0 {
			t.Errorf("%d writes acknowledged, %d failed: %v", len(f.acked), len(f.failed), f.failed)
		}
		f.holdAll()
	})
}

// TestMembership_RemovedNodeThatRunsOnDisturbsNobody: it was taken out of the
// configuration while its process goes on.
func TestMembership_RemovedNodeThatRunsOnDisturbsNobody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		l, f := c.leader(), c.follower()
		record := c.nodes[l].fsm.Members().Get(c.nodes[f].ID())
		record.State = roster.Removed
		if _, err := c.nodes[l].Propose(t.Context(), command.MembersSet{Records: []roster.Record{record}}); err != nil {
			t.Fatal(err)
		}
		eventually(t, 30*time.Second, "the removal", func() error {
			if got := len(c.nodes[l].Members()); got != 2 {
				return fmt.Errorf("%d members", got)
			}
			return nil
		})
		_, term, _ := c.nodes[l].Leader()
		other := c.nodes[3-l-f]
		i := 0
		stays(t, 6*time.Second, "the leader and its term", func() error {
			i++
			if _, err := other.Propose(context.Background(), instance(i)); err != nil {
				return err
			}
			if _, now, self := c.nodes[l].Leader(); !self || now != term {
				return fmt.Errorf("term %d, was %d", now, term)
			}
			return nil
		})
		if got := len(c.nodes[l].Members()); got != 2 {
			t.Errorf("%d members, want 2", got)
		}
	})
}

// TestTransferWatch_CountsOneTermOnly: a refusal of long ago, in another term, must not
// end the process at the next one.
func TestTransferWatch_CountsOneTermOnly(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 1, nil)
		n, err := Open(c.nodes[0].opts, newTestFSM())
		if err != nil {
			t.Fatal(err)
		}
		defer n.Stop(context.Background())
		refusedUpToTheLimit(n)
		if err := n.Start(context.Background()); err != nil {
			t.Fatal(err)
		}
		eventually(t, 15*time.Second, "leading", func() error { return n.Ready() })
		n.transfer.Refused()
		if len(c.fatal) > 0 {
			t.Error(c.fatal)
		}
	})
}

// TestTransferWatch_NoticesATermThatCannotBegin: after a transfer got stuck, a node that
// is elected again is refused its first command, and never gets to clients' commands.
func TestTransferWatch_NoticesATermThatCannotBegin(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		n := c.nodes[0]
		stuck := fmt.Errorf("start term 7: %w", raft.ErrLeadershipTransferInProgress)
		refusedUpToTheLimit(n.Node)
		n.transfer.TermRefused(errors.New("disk")) // does not count
		if len(c.fatal) > 0 {
			t.Fatalf("at the limit: %v", c.fatal)
		}
		n.transfer.TermRefused(stuck)
		c.mu.Lock()
		defer c.mu.Unlock()
		if len(c.fatal) != 1 {
			t.Fatalf("a stuck node goes on: %v", c.fatal)
		}
		c.fatal = nil
	})
}

// refusedUpToTheLimit tells n of refusals that have lasted just as long as is tolerated.
func refusedUpToTheLimit(n *Node) {
	for minutes := 4; minutes > 0; minutes-- {
		n.transfer.RefusedAt(time.Now().Add(-time.Duration(minutes) * time.Minute))
	}
}
