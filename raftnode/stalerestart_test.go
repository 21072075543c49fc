package raftnode

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// crash stops a node and takes away the snapshot that only an orderly stop makes.
func (c *testCluster) crash(i int) {
	c.t.Helper()
	c.stop(i)
	if err := os.RemoveAll(filepath.Join(c.nodes[i].opts.DataDir, "snapshots")); err != nil {
		c.t.Fatal(err)
	}
}

// startWithSurvivor makes a cluster with three instances, and cuts its leader off from the others, which stop.
func startWithSurvivor(t *testing.T) (c *testCluster, survivor int) {
	c = startCluster(t, 3, nil)
	survivor = c.leader()
	for i := range 3 {
		if _, err := c.nodes[survivor].Propose(t.Context(), instance(i)); err != nil {
			t.Fatal(err)
		}
	}
	c.cutOff(survivor, true)
	c.stop((survivor + 1) % 3)
	c.stop((survivor + 2) % 3)
	return c, survivor
}

func awaitStale(t *testing.T, n *testNode) {
	t.Helper()
	stays(t, 4900*time.Millisecond, "it looks for a leader first", func() error { return refuses(n, "no leader") })
	eventually(t, time.Second, "stale reads", func() error {
		if n.Condition() != roster.Stale {
			return n.Ready()
		}
		return nil
	})
}

func TestStaleRestart_ServesWhatWasAppliedAndCatchesUpLater(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, s := startWithSurvivor(t)
		lost, before := time.Now(), c.nodes[s].local.Raft().LastIndex()
		if _, err := c.nodes[s].Propose(t.Context(), instance(3)); err == nil || c.nodes[s].local.Raft().LastIndex() == before {
			t.Fatalf("the log needs an entry that is not committed: %v", err)
		}
		var n *testNode
		for range 3 { // each restart counts from the stale reads before it
			<-time.After(time.Second)
			c.crash(s)
			<-time.After(9 * time.Minute)
			n = c.start(s)
			awaitStale(t, n)
			if got := n.fsm.count(); got != 3 {
				t.Fatalf("it shows %d instances, want the 3 that were committed", got)
			}
			if off := (n.Lag() - time.Since(lost)).Abs(); off > 2*time.Second {
				t.Errorf("its lag is %v, %v after the loss of the majority", n.Lag(), time.Since(lost))
			}
			if err := n.Ready(); err == nil || !strings.Contains(err.Error(), "serves stale reads") {
				t.Errorf("readiness: %v", err)
			}
		}
		if _, err := n.Propose(t.Context(), instance(4)); err == nil {
			t.Error("a minority took a write")
		}

		c.cutOff(s, false)
		c.start((s + 1) % 3)
		eventually(t, 10*time.Second, "it is ready, and has served all the time", func() error {
			if !n.Condition().Serves() {
				t.Fatal(n.Ready())
			}
			return n.Ready()
		})
		for i := range 3 {
			if times := n.fsm.times(instance(i)); times != 1 {
				t.Errorf("instance %d was applied %d times", i, times)
			}
		}
	})
}

func TestStaleRestart_AfterALongDowntimeNeedsALargerWindow(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, s := startWithSurvivor(t)
		<-time.After(time.Second)
		c.crash(s)
		<-time.After(11 * time.Minute)
		for range 2 { // a start that serves nobody does not renew it
			neverServe(t, "--stale-restart-window", c.start(s))
			c.crash(s)
		}
		c.nodes[s].opts.StaleRestartWindow = time.Hour
		awaitStale(t, c.start(s))
	})
}

func TestStaleRestart_NeedsAnIntactRecord(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, s := startWithSurvivor(t)
		<-time.After(time.Second)
		c.crash(s)
		path := filepath.Join(c.nodes[s].opts.DataDir, "applied")
		record, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		record[7]++
		if err := os.WriteFile(path, record, 0o600); err != nil {
			t.Fatal(err)
		}
		neverServe(t, "no record", c.start(s))
	})
}

func TestStaleRestart_NotWhileAPeerKnowsALeaderNorAfterwards(t *testing.T) {
	for _, restartsFirst := range []bool{true, false} {
		memnet.Test(t, func(t *testing.T) {
			c := startCluster(t, 3, nil)
			f := c.follower()
			<-time.After(time.Second)
			for _, other := range c.nodes { // it hears the others' responses, but no leader reaches it
				c.links.set(other.opts.PeerAddr, c.nodes[f].opts.PeerAddr, true)
			}
			if restartsFirst {
				c.crash(f)
				neverServe(t, "no leader", c.start(f))
			} else {
				eventually(t, 10*time.Second, "left behind", func() error { return refuses(c.nodes[f], "left behind") })
				<-time.After(time.Second)
			}
			c.cutOff(f, true)
			c.crash(f)
			neverServe(t, "gone on without it", c.start(f))
		})
	}
}

func TestStaleRestart_NotAfterARemoval(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, s := startWithSurvivor(t)
		<-time.After(time.Second)
		c.crash(s)
		n := c.start(s)
		n.fsm.removed.Store(&roster.Record{ID: n.ID(), State: roster.Removed})
		neverServe(t, "removed", n)
	})
}

func TestStaleRestart_LeavesClientsToAMemberWithNewerData(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startCluster(t, 5, nil)
		leader, early := c.leader(), c.follower()
		<-time.After(time.Second)
		c.crash(early)
		if _, err := c.nodes[leader].Propose(t.Context(), instance(1)); err != nil {
			t.Fatal(err)
		}
		for i := range c.nodes {
			if i != leader {
				c.stop(i)
			}
		}
		<-time.After(2 * time.Second) // until the leader has stepped down
		n := c.start(early)
		neverServe(t, "newer data", n)
		c.stop(leader)
		<-time.After(5 * time.Second)
		if n.Condition() != roster.Stale {
			t.Errorf("the last node says: %v", n.Ready())
		}
	})
}
