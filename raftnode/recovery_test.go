package raftnode

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/internal/succession"
	"github.com/rollcall-io/rollcall/raftnode/recovery"
)

func (f *testFSM) Refound(cluster string) { f.state.Cluster = cluster }

func (c *testCluster) recover(i int) {
	c.t.Helper()
	<-time.After(time.Millisecond) // snapshots are named by the time
	if _, err := recovery.Recover(c.nodes[i].opts.DataDir, newTestFSM(), false); err != nil {
		c.t.Fatal(err)
	}
}

// loseAllBut stops all nodes, recovers one and waits until it serves.
func (c *testCluster) loseAllBut(survivor int) {
	c.t.Helper()
	for i := range c.nodes {
		c.stop(i)
	}
	c.recover(survivor)
	c.start(survivor)
	c.waitReady()
}

func refuses(n *testNode, words string) error {
	if err := n.Ready(); err == nil || !strings.Contains(err.Error(), words) || n.Condition().Serves() {
		return fmt.Errorf("%s is %v and says: %v", n.opts.NodeID, n.Condition(), err)
	}
	return nil
}

// neverServe fails if one of the nodes serves at any time in the next 20 s, and wants words from each then.
func neverServe(t *testing.T, words string, nodes ...*testNode) {
	t.Helper()
	stays(t, 20*time.Second, "nobody of them serves", func() error {
		for _, n := range nodes {
			if n.Condition().Serves() {
				return fmt.Errorf("%s does", n.opts.NodeID)
			}
		}
		return nil
	})
	for _, n := range nodes {
		if err := refuses(n, words); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRecovery_EndsTheReturningMajorityUntilThatIsLifted(t *testing.T) {
	for _, size := range []int{3, 5} {
		memnet.Test(t, func(t *testing.T) {
			c := startCluster(t, size, nil)
			last := size - 1
			old := c.nodes[:last]
			c.loseAllBut(last)
			startOld := func() {
				for i := range old {
					c.start(i)
				}
			}
			startOld()
			neverServe(t, "was replaced", old...)
			if got := c.nodes[last].OldMembers(); c.nodes[last].Ready() != nil || len(got) != len(old) {
				t.Fatalf("the recovered node says %v, and names %v", c.nodes[last].Ready(), got)
			}

			c.stop(0)
			dir := old[0].opts.DataDir
			old[0].opts.DataDir = t.TempDir()
			eventually(t, 5*time.Second, "an emptied member joins", c.start(0).Ready)
			if got := c.nodes[last].OldMembers(); slices.Contains(got, "n1") {
				t.Errorf("%v are to be emptied, although n1 has been", got)
			}
			old[0].opts.DataDir = dir

			for i := range c.nodes {
				c.stop(i)
			}
			startOld()
			neverServe(t, "was replaced", old...)
			if slices.ContainsFunc(old, func(n *testNode) bool { return n.local.IsRaftLeader() }) {
				t.Error("the replaced cluster has a leader, which would evict instances and save backups")
			}

			for i, n := range old {
				c.stop(i)
				if err := os.Remove(filepath.Join(n.opts.DataDir, "replaced")); err != nil {
					t.Fatal(err)
				}
			}
			startOld()
			c.waitReady()
		})
	}
}

func TestRecovery_EndsAMajorityThatWasOnlyCutOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.cutOff(2, true)
		c.stop(2)
		c.recover(2)
		c.start(2)
		c.waitReady()
		// n2 still cannot reach n3, and hears it from n1.
		c.links.set(c.nodes[0].opts.PeerAddr, c.nodes[2].opts.PeerAddr, false)
		for _, n := range c.nodes[:2] {
			eventually(t, 3*time.Second, "it stops serving", func() error { return refuses(n, "was replaced") })
		}
	})
}

func TestRecovery_LeavesTheLastWritesOfAnOldMemberForABackup(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, survivor := c.leader(), c.follower()
		c.stop(survivor)
		if _, err := c.nodes[leader].Propose(t.Context(), instance(1)); err != nil {
			t.Fatal(err)
		}
		c.crash(leader) // before it has recorded that
		c.loseAllBut(survivor)
		old := c.start(leader)
		neverServe(t, "was replaced", old)
		if !old.Salvageable() || old.fsm.count() != 1 || c.nodes[survivor].fsm.count() != 0 {
			t.Errorf("salvageable: %v, with %d instances", old.Salvageable(), old.fsm.count())
		}
	})
}

func TestRecovery_IsKnownToLaterMembersAndAfterASecondOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.loseAllBut(2)
		if err := os.RemoveAll(c.nodes[1].opts.DataDir); err != nil {
			t.Fatal(err)
		}
		c.start(1)
		c.waitReady()
		c.loseAllBut(1)
		neverServe(t, "was replaced", c.start(0), c.start(2))
	})
}

func TestRecovery_AStartingClusterWaitsForASlowMember(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, func(_ int, o *Options) { o.ElectionTimeout = 100 * time.Millisecond })
		c.loseAllBut(2)
		c.cutOff(2, true)
		time.AfterFunc(2*time.Second, func() { c.cutOff(2, false) })
		neverServe(t, "was replaced", c.start(0), c.start(1))
	})
}

func TestStart_AMajorityServesSoonWithoutASilentMember(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		for i := range c.nodes {
			c.stop(i)
		}
		c.start(0)
		eventually(t, 3200*time.Millisecond, "ready", c.start(1).Ready)

		// A node that joins members which serve does not wait again.
		follower := c.follower()
		c.stop(follower)
		eventually(t, 2*time.Second, "ready", c.start(follower).Ready)
	})
}

func TestRecovery_ByMistakeEndsNobody(t *testing.T) {
	for _, ofLeader := range longform.Either([]bool{true}, []bool{true, false}) {
		memnet.Test(t, func(t *testing.T) {
			c := startCluster(t, 3, nil)
			mistaken := c.follower()
			if ofLeader {
				mistaken = c.leader()
			}
			others := []int{(mistaken + 1) % 3, (mistaken + 2) % 3}
			c.stop(mistaken)
			c.recover(mistaken)
			c.recover(mistaken) // it still knows whom to ask
			c.nodes[mistaken].opts.Join = nil
			neverServe(t, "old cluster", c.start(mistaken))

			// A restart while the others cannot be reached does not change its mind.
			c.stop(mistaken)
			c.cutOff(mistaken, true)
			neverServe(t, "old cluster", c.start(mistaken))
			c.cutOff(mistaken, false)
			stays(t, 10*time.Second, "the majority serves", c.nodes[others[0]].Ready)
			if old := c.nodes[mistaken].OldMembers(); old != nil {
				t.Errorf("it would have the healthy %v emptied", old)
			}

			// Nor does a recovery that was interrupted before it changed the data.
			c.stop(mistaken)
			if _, err := succession.Begin(c.nodes[mistaken].opts.DataDir, c.nodes[mistaken].identity.Cluster(), nil); err != nil {
				t.Fatal(err)
			}
			neverServe(t, "old cluster", c.start(mistaken))

			c.loseAllBut(mistaken) // now it is meant
			neverServe(t, "was replaced", c.start(others[0]), c.start(others[1]))
		})
	}
}

func TestRecovery_OfASecondSurvivorServesNobody(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.loseAllBut(0)
		c.recover(1)
		neverServe(t, "old cluster", c.start(1))
		if err := c.nodes[0].Ready(); err != nil {
			t.Error(err)
		}
	})
}

func TestRecovery_OfACopyElsewhereStopsNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.stop(2)
		copied := &testNode{opts: c.nodes[2].opts}
		copied.opts.DataDir, copied.opts.PeerAddr = t.TempDir(), network.FreeAddress()
		copied.opts.Dial = c.links.dialer(copied.opts.PeerAddr)
		if err := os.CopyFS(copied.opts.DataDir, os.DirFS(c.nodes[2].opts.DataDir)); err != nil {
			t.Fatal(err)
		}
		c.start(2)
		c.nodes = append(c.nodes, copied)
		c.recover(3)
		c.cutOff(3, true)
		c.start(3)
		c.waitReady()
		c.cutOff(3, false)

		for _, n := range c.nodes[:3] {
			if copied.ProbePeer(t.Context(), "", n.opts.PeerAddr) == nil || n.ProbePeer(t.Context(), "", copied.opts.PeerAddr) == nil {
				t.Fatal("two clusters talk to each other")
			}
		}
		for _, n := range c.nodes {
			stays(t, 5*time.Second, "it serves", n.Ready)
		}
	})
}
