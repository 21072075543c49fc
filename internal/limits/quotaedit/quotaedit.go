// Package quotaedit changes single limits of a quota without losing a concurrent change. The log has only
// a command that replaces all limits, so the leader reads and replaces them, one change at a time. It
// starts no goroutines.
package quotaedit

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Keep, as a limit of a command.QuotaSet that passes an Editor, stands for the present value. Apply
// refuses it.
const Keep = -1

// Topic is the question that has the leader change a quota. Unlike others it must not be repeated.
const Topic = "change quota"

const (
	// stepTimeout bounds the wait for a leader, and on the leader that for the turn.
	stepTimeout = 3 * time.Second
	// leaderPause lets a node learn of the next leader.
	leaderPause = 50 * time.Millisecond
)

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	Leader() (id string, term uint64, self bool)
	ReadIndex(context.Context) (uint64, error)
	Propose(context.Context, command.Command) (command.Result, error)
	ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error)
	QueryLeader(ctx context.Context, topic string, payload []byte) ([]byte, error)
}

// State is this node's applied state.
type State interface{ Quotas() registry.Quotas }

// Editor is a proposer that has the leader decide on quotas. It is safe for concurrent use.
type Editor struct {
	cluster Cluster
	state   State
	turn    chan struct{} // held from reading a quota until its replacement has an outcome
}

// New makes the Editor of a node.
func New(cluster Cluster, state State) *Editor {
	return &Editor{cluster: cluster, state: state, turn: make(chan struct{}, 1)}
}

// change is the question to the leader. It has a condition only from command.LevelTags on, when every leader reads that.
type change struct {
	registry.Quota
	IfTag *uint64 `json:",omitempty"`
}

// outcome is the leader's response.
type outcome struct {
	Index   uint64
	Changed bool
	Err     *registry.Error
}

// Propose commits a command. A command.QuotaSet may have Keep as a limit, which the leader replaces by the present one.
func (e *Editor) Propose(ctx context.Context, cmd command.Command) (command.Result, error) {
	envelope := command.Open(cmd)
	set, ok := envelope.Command.(command.QuotaSet)
	if !ok {
		return e.cluster.Propose(ctx, cmd)
	}
	finding, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for {
		// A question to a leader that has died would leave the outcome unknown.
		if _, err := e.cluster.ReadIndex(finding); err != nil {
			return command.Result{}, err
		}
		result, err := e.askLeader(ctx, change{set.Quota, envelope.IfRevision})
		if !errors.Is(err, registry.ErrNotLeader) && !errors.Is(err, registry.ErrNoLeader) {
			return result, err
		}
		select {
		case <-finding.Done():
			return command.Result{}, registry.ErrNoLeader
		case <-time.After(leaderPause):
		}
	}
}

func (e *Editor) askLeader(ctx context.Context, q change) (command.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*stepTimeout)
	defer cancel()
	o, err := gather.Leader[outcome](ctx, e.cluster.QueryLeader, Topic, q)
	switch {
	case errors.Is(err, registry.ErrNoLeader):
		return command.Result{}, err
	case err != nil:
		return command.Result{}, registry.ErrUncertain.Because("the leader's response was lost: the quota may or may not have changed")
	case o.Err != nil:
		return command.Result{}, o.Err
	case e.catchUp(ctx) != nil: // as after any write, reads on all members must see it
		return command.Result{}, registry.ErrUncertain.Because("committed, but not applied on this node before the deadline")
	}
	return command.Result{Index: o.Index, Changed: o.Changed}, nil
}

// Answer serves Topic.
func (e *Editor) Answer(ctx context.Context, question []byte) ([]byte, error) {
	var q change
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	result, err := e.decide(ctx, q)
	o := outcome{Index: result.Index, Changed: result.Changed}
	if err != nil && !errors.As(err, &o.Err) {
		return nil, err
	}
	return json.Marshal(o)
}

// decide reads and replaces a quota within one term, so no other leader can have changed it in between.
func (e *Editor) decide(ctx context.Context, q change) (command.Result, error) {
	waiting, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	select {
	case e.turn <- struct{}{}:
		defer func() { <-e.turn }()
	case <-waiting.Done():
		return command.Result{}, registry.ErrOverloaded.Because("too many quotas are being changed")
	}
	_, term, leads := e.cluster.Leader()
	if !leads {
		return command.Result{}, registry.ErrNotLeader
	}
	if err := e.catchUp(waiting); err != nil {
		return command.Result{}, err
	}
	cmd := command.Envelope{IfRevision: q.IfTag}.Holding(e.complete(q.Quota))
	return e.cluster.ProposeAsLeader(context.WithoutCancel(ctx), term, cmd)
}

// catchUp waits until all that is in the log has been applied, also a change whose outcome was unknown.
func (e *Editor) catchUp(ctx context.Context) error {
	_, err := e.cluster.Propose(ctx, command.NoOp{})
	if errors.Is(err, registry.ErrUncertain) { // of the empty command only
		return registry.ErrNoLeader
	}
	return err
}

// complete replaces Keep by the limits in this node's state.
func (e *Editor) complete(q registry.Quota) command.QuotaSet {
	present := e.state.Quotas().Get(q.Namespace)
	keep := func(limit, present int64) int64 {
		if limit == Keep {
			return present
		}
		return limit
	}
	q.Limit = registry.Amount{
		Instances: keep(q.Limit.Instances, present.Limit.Instances),
		Services:  keep(q.Limit.Services, present.Limit.Services),
		Bytes:     keep(q.Limit.Bytes, present.Limit.Bytes),
	}
	q.ConfigBytes = keep(q.ConfigBytes, present.ConfigBytes)
	return command.QuotaSet{Quota: q}
}
