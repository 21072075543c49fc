package members

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestRemove_ADeadNodeIsReplacedAndStaysOutUntilAllowed(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		n3.Stop()
		change(t, n1, roster.Change{Action: roster.Remove, ID: "n3"})
		n4 := c.Add()
		const replaced = "n1:voter n2:voter n3:removed n4:voter"
		settled(t, replaced, n1, n2, n4)
		n2.Stop() // the removal must come back from its snapshot
		n2.Start()

		n3.Start()
		awaitRemoval(c, n3)
		c.Until("the refusal at the peer port", func() bool {
			return len(n3.Node.Raft().QueryPeers(t.Context(), "level", nil)) == 0
		})
		propose(t, c, n4, noOp)
		settled(t, replaced, n1, n2, n4)

		change(t, n4, roster.Change{Action: roster.Allow, ID: "n3"})
		settled(t, threeVoters+" n4:voter", c.Members()...)
		c.WaitReady()
	})
}

func TestRemove_AHealthyNodeWithOneDownNeedsForce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		n3.Stop()
		for _, action := range []roster.Action{roster.Remove, roster.Demote} {
			refused(t, n1, roster.Change{Action: action, ID: "n2"}, "can lose 0 more now, no quorum after")
		}
		settled(t, threeVoters, n1, n2)

		c.Until("the forced removal", func() bool {
			_, err := n1.Node.Raft().Membership().Change(t.Context(), roster.Change{Action: roster.Remove, ID: "n2", Force: true})
			return err == nil || n1.Node.State().Members().Get("n2").State == roster.Removed
		})
		n3.Start()
		settled(t, "n1:voter n2:removed n3:voter", n1, n3)
	})
}

func TestRemove_TheLeaderHandsOverAndStopsServing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		change(t, n1, roster.Change{Action: roster.Transfer, ID: "n3"})
		change(t, n1, roster.Change{Action: roster.Remove, ID: "n3"})
		settled(t, "n1:voter n2:voter n3:removed", n1, n2)
		awaitRemoval(c, n3)

		n3.Stop()
		n3.Wipe()
		n3.Start()
		awaitRemoval(c, n3)

		// n2 misses the return of n3, and must follow it as the leader all the same.
		n4 := c.Add()
		settled(t, "n1:voter n2:voter n3:removed n4:voter", n1, n4)
		n2.Stop()
		change(t, n1, roster.Change{Action: roster.Allow, ID: "n3"})
		change(t, n1, roster.Change{Action: roster.Transfer, ID: "n3"})
		n2.Start()
		c.WaitReady()
	})
}

// A leader that died after writing the record leaves exactly this behind.
func TestRemove_ARecordedRemovalIsFinishedWhenItIsSafe(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		n3.Stop()
		propose(t, c, n1, func() command.Command {
			r := n1.Node.State().Members().Get("n2")
			r.State = roster.Removed
			return command.MembersSet{Records: []roster.Record{r}}
		})
		c.Until("a pass", func() bool { return c.Leader().Node.Raft().Membership().Reconcile(t.Context()) == nil })
		settled(t, "n1:voter n2:removed (unfinished) n3:voter", n1, n2)
		propose(t, c, n1, noOp)
		n3.Start()
		settled(t, "n1:voter n2:removed n3:voter", n1, n3)
	})
}

// With four of five voters healthy, two may go and the third may not, whichever comes last.
func TestDemote_ConcurrentChangesKeepTheQuorum(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 5, func(o *server.Options) { o.CommitTimeout = 20 * time.Millisecond })
		nodes := c.Members()
		nodes[4].Stop()
		voters := func() int { return nodes[0].Node.Raft().Membership().View(t.Context()).Quorum().Voters }
		c.Until("two demotions", func() bool {
			var group sync.WaitGroup
			for _, m := range nodes[1:4] {
				group.Go(func() {
					_, err := m.Node.Raft().Membership().Change(t.Context(), roster.Change{Action: roster.Demote, ID: m.ID})
					t.Log(m.ID, err)
				})
			}
			group.Wait()
			return voters() <= 3
		})
		propose(t, c, nodes[0], noOp)
		if n := voters(); n != 3 {
			t.Fatalf("%d voters, want 3", n)
		}
	})
}

func TestDemote_LastsThroughARestartAtANewAddress(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, _, n3 := startThree(t, nil)
		change(t, n3, roster.Change{Action: roster.Demote, ID: "n3"})
		n3.Stop()
		n3.Move()
		n3.Start()
		c.WaitReady()
		c.Until("the new address", func() bool { return n1.Node.State().Members().Get("n3").Address == n3.Peer })
		settled(t, "n1:voter n2:voter n3:demoted", c.Members()...)
		refused(t, n1, roster.Change{Action: roster.Transfer, ID: "n3"}, "cannot lead without a vote")
		change(t, n1, roster.Change{Action: roster.Promote, ID: "n3"})
		settled(t, threeVoters, c.Members()...)
	})
}

func TestJoin_RestartsFasterThanAPromotionKeepEveryVoter(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		before := n1.Node.State().Members()
		c.Add()
		for _, m := range []*cluster.Member{n1, n2, n3} {
			m.Stop()
			m.Start()
		}
		settled(t, threeVoters+" n4:voter", c.Members()...)
		for _, r := range before {
			if now := n1.Node.State().Members().Get(r.ID); now.Since != r.Since {
				t.Errorf("%s changed its state in between: %+v, was %+v", r.ID, now, r)
			}
		}
	})
}

func TestCleanUp_ADeadNodeGoesOnceItIsReplacedAndMayReturn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, _, n3 := startThree(t, func(o *server.Options) { o.DeadMemberTimeout = 5 * time.Second })
		n3.Stop()
		c.Add()
		settled(t, "n1:voter n2:voter n4:voter", n1)
		n3.Start()
		settled(t, threeVoters+" n4:voter", n1)
	})
}

func TestLevel_IsHeldByOneMemberAndRisesWithItsRemoval(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		hold := uint32(command.MinServingLevel)
		c, n1, n2, n3 := startThree(t, func(o *server.Options) { o.MaxFeatureLevel = hold })
		hold = 0
		for _, m := range []*cluster.Member{n1, n2} {
			m.Stop()
			m.Start()
			c.WaitReady()
		}
		c.Until("the status names n3", func() bool {
			a, err := n1.Call(http.MethodGet, "/api/v1/status", "")
			return err == nil && strings.Contains(a.Body, fmt.Sprintf(`"featureLevel":%d,"levelWaitsFor":["n3"]`, command.MinServingLevel))
		})
		n3.Stop()
		c.Until("the removal", func() bool {
			_, err := n1.Node.Raft().Membership().Change(t.Context(), roster.Change{Action: roster.Remove, ID: "n3"})
			return err == nil || errors.Is(err, registry.ErrMemberNotFound)
		})
		settled(t, "n1:voter n2:voter n3:removed", n1, n2)
		c.Until("the newest feature level", func() bool { return n1.Node.State().FeatureLevel() == fsm.Level })
	})
}
