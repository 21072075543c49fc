package raftnode

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// readAtTheDefaultWait has 64 callers write through one node and read on the next at once. It
// returns the reads that missed their write, and the waits that the leader counted as missed.
func readAtTheDefaultWait(c *testCluster, writes int) (stale int64, missed uint64) {
	const callers = 64
	tb := c.t
	leader := c.nodes[c.leader()]
	wait.Until(tb, "contact with all members", func() bool {
		_, err := leader.Propose(tb.Context(), command.NoOp{})
		missed = uint64(leader.visible.Missed())
		return err == nil && leader.visible.OutOfContact() == 0
	})
	var misses atomic.Int64
	var group sync.WaitGroup
	for k := range callers {
		group.Go(func() {
			for i := k; i < writes; i += callers {
				if _, err := c.nodes[k%3].Propose(tb.Context(), instance(i)); err != nil {
					tb.Errorf("write %d: %v", i, err)
				} else if c.nodes[(k+1)%3].fsm.times(instance(i)) == 0 {
					misses.Add(1)
				}
			}
		})
	}
	group.Wait()
	return misses.Load(), uint64(leader.visible.Missed()) - missed
}

// TestVisible_AtTheDefaultWaitAStaleReadIsCounted: a busy machine may break the promise, but not silently.
// It runs in real time, because no node is ever late on a virtual clock.
func TestVisible_AtTheDefaultWaitAStaleReadIsCounted(t *testing.T) {
	if stale, missed := readAtTheDefaultWait(startOnSockets(t, calmElection), 1000); stale > 0 && missed == 0 {
		t.Errorf("%d reads did not find their write, and no wait was counted as missed", stale)
	}
}
