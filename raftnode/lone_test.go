package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// startsAtOnce starts a cluster's first node, and reports whether it is ready before an election timeout could pass.
func startsAtOnce(c *testCluster) bool {
	c.t.Helper()
	n := c.start(0)
	time.Sleep(n.opts.ElectionTimeout / 10)
	atOnce := n.Ready() == nil
	c.waitReady()
	return atOnce
}

func TestLoneNode_IsReadyWithoutAnElectionTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 1, nil)
		if !startsAtOnce(c) {
			t.Error("the first start waited")
		}
		c.stop(0)
		if !startsAtOnce(c) {
			t.Error("the second start waited")
		}
	})
}

func TestLoneNode_IsNotReadyBeforeItHasItsFeatures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, 1, func(_ int, o *Options) { o.Level = command.MinServingLevel })
		c.stop(0)
		c.nodes[0].opts.Level = featureLevel
		n := c.start(0)
		time.Sleep(loneWait / 2)
		if !n.local.IsRaftLeader() || n.Ready() == nil {
			t.Errorf("below its own level: leads %v, readiness %v", n.local.IsRaftLeader(), n.Ready())
		}
		if _, err := n.Propose(t.Context(), command.FeatureLevel{Level: featureLevel}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * lonePoll)
		if err := n.Ready(); err != nil {
			t.Errorf("at its own level: %v", err)
		}
	})
}

func TestNodeWithAPeerPort_WaitsForItsElectionTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, 1, func(_ int, o *Options) { o.Secret = []byte("a-secret-of-the-test") })
		if startsAtOnce(c) {
			t.Error("the first start did not wait")
		}
		c.stop(0)
		if startsAtOnce(c) {
			t.Error("the second start did not wait")
		}
	})
}

// dropPeerPort stops all nodes, and takes the cluster's settings from the first.
func dropPeerPort(c *testCluster) {
	c.close()
	o := &c.nodes[0].opts
	o.Secret = nil
	o.Join = nil
	o.BootstrapExpect = 1
}

func TestRecoveredNode_WaitsForItsElectionTimeoutWithoutAPeerPortToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		dropPeerPort(c)
		c.recover(0)
		if startsAtOnce(c) {
			t.Error("the start did not wait")
		}
	})
}

// A campaign skips the pre-vote, so its higher term would depose the others' leader when this member is back.
func TestMemberWithoutAPeerPort_KeepsItsTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		before := c.nodes[0].local.Raft()
		dropPeerPort(c)
		n := c.start(0)
		time.Sleep(10 * n.opts.ElectionTimeout)
		if got, want := n.local.Raft().CurrentTerm(), before.CurrentTerm(); got != want {
			t.Errorf("term %d, want %d", got, want)
		}
	})
}
