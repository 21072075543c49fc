package server

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode"
)

// conditionPoll is how soon open streams end after the node has stopped serving.
const conditionPoll = 100 * time.Millisecond

// followCondition ends watches and gRPC connections while the node does not serve, so that their
// clients turn to another node. Requests check the condition themselves. While the node is cut off it ends
// the watches once in each session TTL. It returns when ctx ends.
func (n *Node) followCondition(ctx context.Context) error {
	tick := time.NewTicker(conditionPoll)
	defer tick.Stop()
	var sentAway time.Time
	var steps clock.Steps
	for served, stopped := false, false; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		n.followClock(steps.Look(n.opts.wallClock))
		condition := n.raft.Condition()
		n.wasCutOff.Store(n.cutOff())
		n.followDeparture(condition)
		switch serves := condition.Serves(); {
		case served && !serves:
			n.log.Warn("this node stops serving clients", "condition", condition, "reason", n.raft.Ready())
			if n.grpc != nil {
				n.grpc.Shed()
			}
			stopped = true
		case !served && serves && stopped:
			n.log.Info("this node serves clients again")
		}
		if served = condition.Serves(); !served || n.cutOff() && time.Since(sentAway) > n.opts.SessionTTL {
			n.watches.EndAll(registry.ErrNotReady)
			sentAway = time.Now()
		}
	}
}

// maxStepBack is below the 10 s after which gRPC pings an idle connection.
const maxStepBack = 5 * time.Second

// followClock makes gRPC clients reconnect after the wall clock was set back, which keeps their instances. The keepalive of
// grpc-go dates reads by that clock, so it would soon take every older connection for dead, and their instances would leave.
func (n *Node) followClock(step time.Duration) {
	if step > -maxStepBack || n.grpc == nil {
		return
	}
	n.log.Warn("the clock was set back, so gRPC clients are made to reconnect", "by", -step.Round(time.Second))
	n.grpc.Shed()
}

// leaderless is for how long this node has been without a leader, and 0 while it has one.
func (n *Node) leaderless() time.Duration {
	leader, _, _ := n.raft.Leader()
	if leader != "" {
		return 0
	}
	return n.raft.Lag()
}

// current tells whether what this node has applied is worth telling.
func (n *Node) current() bool {
	return n.raft.Ready() == nil && n.raft.Lag() < pushLag && n.catchUp.Current()
}

// replica is catchup.Node and budgets.Replica.
type replica struct {
	*raftnode.Node
	state *fsm.FSM
}

func (r replica) WaitApplied(ctx context.Context, index uint64) error {
	return r.state.WaitApplied(ctx, index)
}

func (r replica) StateBytes() int64 { return r.state.Meter().Summary().Bytes }
