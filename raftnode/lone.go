package raftnode

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// loneWait bounds awaitFeatures, as for a long log to replay. The node then becomes ready like any other.
	loneWait = time.Second
	lonePoll = time.Millisecond
)

// lone reports whether no other node can vote or lead: this one has no peer port and is its cluster's only member.
// A recovered node is not lone, since the members that it dropped may still run. Raft must be running.
func (n *Node) lone() bool {
	if n.opts.open() || n.guard.OnTrial() {
		return false
	}
	return n.local.Votes() && len(n.local.Others()) == 0
}

// awaitFeatures waits until a lone node leads and has raised its feature level. It comes before the first look at
// the node's readiness, so that a client's first write is not refused for a level that is a millisecond away.
func (n *Node) awaitFeatures() {
	for waited := time.Duration(0); waited < loneWait; waited += lonePoll {
		if n.observer.Load().Self && n.fsm.FeatureLevel() >= n.opts.Level {
			return
		}
		if !clock.Sleep(n.ctx, lonePoll) {
			return
		}
	}
}
