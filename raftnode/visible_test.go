package raftnode

import (
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// startInContact starts three nodes whose leader waits for all of them, and whose Raft tells followers of
// a commit as late as it can.
func startInContact(t *testing.T) *testCluster {
	t.Helper()
	c := startCluster(t, 3, func(_ int, o *Options) { o.CommitTimeout = o.ElectionTimeout / 2 })
	c.waitInContact()
	return c
}

func (c *testCluster) waitInContact() {
	c.t.Helper()
	leader := c.nodes[c.leader()]
	wait.Until(c.t, "contact with all members", func() bool {
		_, err := leader.Propose(c.t.Context(), command.NoOp{})
		return err == nil && leader.visible.OutOfContact() == 0
	})
}

// writeAndRead writes instance i through one node and expects it on the readers at once.
func writeAndRead(t *testing.T, i int, writer *testNode, readers ...*testNode) {
	t.Helper()
	if _, err := writer.Propose(t.Context(), instance(i)); err != nil {
		t.Errorf("write %d through %s: %v", i, writer.ID(), err)
		return
	}
	for _, n := range readers {
		if n.fsm.times(instance(i)) != 1 {
			t.Errorf("write %d through %s is not there on %s", i, writer.ID(), n.ID())
		}
	}
}

// TestVisible_WhatIsAcknowledgedIsReadOnEveryNode: a client that was answered by one node
// and read on another in the next moment did not find what it had written in 3 of 100
// reads under load, and in most of an idle cluster.
func TestVisible_WhatIsAcknowledgedIsReadOnEveryNode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		callers, writes := 64, longform.Either(2500, 10_000)
		c := startInContact(t)
		var group sync.WaitGroup
		for k := range callers {
			group.Go(func() {
				for i := k; i < writes && !t.Failed(); i += callers {
					writeAndRead(t, i, c.nodes[k%3], c.nodes...)
				}
			})
		}
		group.Wait()
	})
}

// TestVisible_AnIdleClusterReadsItsWritesEverywhere makes one write at a time, while Raft
// itself tells followers of a commit much later.
func TestVisible_AnIdleClusterReadsItsWritesEverywhere(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startInContact(t)
		for i := range 100 {
			writeAndRead(t, i, c.nodes[i%3], c.nodes...)
		}
	})
}

// TestVisible_ADeadMemberCostsOneWait cuts one member off: the writes after that do not wait
// for it, and when it is back its clients see them again.
func TestVisible_ADeadMemberCostsOneWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startInContact(t)
		l := c.leader()
		leader, dead, other := c.nodes[l], (l+1)%3, c.nodes[(l+2)%3]
		before := leader.visible.Missed()
		c.cutOff(dead, true)
		for i := 0; i < 50 && !t.Failed(); i++ {
			writeAndRead(t, i, leader, other)
		}
		if missed, out := leader.visible.Missed()-before, leader.visible.OutOfContact(); missed != 1 || out != 1 {
			t.Errorf("%d waits were missed and %d members are out of contact, want 1 and 1", missed, out)
		}
		c.cutOff(dead, false)
		c.waitInContact()
		writeAndRead(t, 50, leader, c.nodes...)
	})
}
