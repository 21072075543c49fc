package raftnode

import (
	"context"
	"fmt"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

var errBelowMinLevel = registry.ErrNotReady.Because(fmt.Sprintf("node is not ready: it has not reached feature level %d", command.MinServingLevel))

// Propose takes a command into the log from any node and returns once it is applied on
// this one. Without an earlier deadline in ctx it lasts at most Options.WriteTimeout.
//
// A refusal by Apply is returned both in the result and as the error. Other errors:
// registry.ErrNoLeader and registry.ErrTimeout (nothing was proposed before the
// deadline), registry.ErrOverloaded, registry.ErrDiskFull, registry.ErrShuttingDown,
// and registry.ErrUncertain when the command may or may not take effect; such a command
// is never proposed again by this node. A command above the cluster's feature level is
// refused with registry.ErrUnsupported and not proposed: an older member could not read it.
// Below command.MinServingLevel every command is refused with registry.ErrNotReady.
// A command.Note in ctx goes into the log with the command.
func (n *Node) Propose(ctx context.Context, cmd command.Command) (command.Result, error) {
	level := n.fsm.FeatureLevel()
	if level < command.MinServingLevel {
		return command.Result{}, errBelowMinLevel
	}
	if _, is := command.Open(cmd).Command.(command.Deregister); is {
		return n.deregister(ctx, cmd, level)
	}
	if err := allowed(level, cmd); err != nil {
		return command.Result{}, err
	}
	return n.opts.Tracer.Propose(ctx, loggedAs(ctx, cmd, level), n.router.Propose)
}

// ProposeAsLeader takes a command of a leader's own work into the log: only while this
// node leads in that term, else registry.ErrNotLeader. Such commands wait behind those
// of clients, and get at least one entry in eight. Errors are those of Propose.
func (n *Node) ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error) {
	level := n.fsm.FeatureLevel()
	if err := allowed(level, cmd); err != nil {
		return command.Result{}, err
	}
	return n.router.ProposeAsLeader(ctx, term, loggedAs(ctx, cmd, level))
}

// loggedAs is a command in the form that the cluster's feature level has for it.
func loggedAs(ctx context.Context, cmd command.Command, level uint32) command.Command {
	return command.Annotate(command.AtLevel(cmd, level), note.From(ctx), level)
}

// allowed refuses a command that needs a feature level which the state has not reached. Levels never fall, so what is reached here is reached everywhere.
func allowed(have uint32, cmd command.Command) error {
	if cmd == nil {
		return nil // refused where it is encoded
	}
	if need := command.LevelOf(cmd); need > have {
		return registry.ErrUnsupported.Because(fmt.Sprintf("needs feature level %d, the cluster's is %d", need, have))
	}
	return nil
}

// VerifyLeader confirms that this node leads: a majority said so after the call began.
// Callers that wait at the same time share one round. Errors: registry.ErrNotLeader,
// registry.ErrTimeout when ctx ended first.
func (n *Node) VerifyLeader(ctx context.Context) error { return n.reader.VerifyLeader(ctx) }

// ReadIndex is the index that this node must have applied before it serves a
// linearizable read that began before the call. It works on any node. Errors:
// registry.ErrNoLeader when none was found in the time of ctx.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) { return n.reader.ReadIndex(ctx) }

// SendBeats hands a batch of beats to the present leader and returns its verdicts; on
// the leader itself that is Options.OnBeats. It waits for no leader and for no lost
// connection, and repeats nothing: registry.ErrNoLeader when none is known,
// registry.ErrNotLeader when the one that was asked does not lead, else what went wrong.
func (n *Node) SendBeats(ctx context.Context, batch liveness.BeatBatch) (liveness.BeatAnswer, error) {
	v := n.observer.Load()
	switch {
	case v.ID == "":
		return liveness.BeatAnswer{}, registry.ErrNoLeader
	case v.Self:
		return n.opts.OnBeats(ctx, batch)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := n.observer.CancelWhenReplaced(v, cancel)
	defer stop()
	// Beats may be delivered twice, so there is no need to know whether they were sent. To
	// wait for the connection to a leader that has died would hold up every client.
	client, err := n.peers.Client(v.Address)
	if err != nil {
		return liveness.BeatAnswer{}, registry.ErrNoLeader.Because("leader " + v.ID + " cannot be reached")
	}
	resp, err := client.Beats(ctx, peermsg.EncodeBeats(batch))
	if err != nil {
		return liveness.BeatAnswer{}, fmt.Errorf("send heartbeats to %s: %w", v.ID, err)
	}
	if resp.NotLeader {
		return liveness.BeatAnswer{}, registry.ErrNotLeader
	}
	if err := peermsg.DecodeFault(resp.Fault); err != nil {
		return liveness.BeatAnswer{}, err
	}
	return peermsg.DecodeBeatAnswer(resp, len(batch.Leases), len(batch.Keys))
}

// QueryLeader puts a question to the leader alone, this node itself where it leads, and blocks
// until the answer is there or ctx ends; it gives up when another leads. Questions must be
// safe to repeat: after an error the leader may have answered. ErrNoLeader when none is known
// or it cannot be reached; ErrInvalid when the leader does not know the topic.
func (n *Node) QueryLeader(ctx context.Context, topic string, payload []byte) ([]byte, error) {
	v := n.observer.Load()
	switch {
	case v.ID == "":
		return nil, registry.ErrNoLeader
	case v.Self && n.opts.QueryHandlers[topic] == nil:
		return nil, registry.Invalid("topic", topic, "not known here")
	case v.Self:
		return n.opts.QueryHandlers[topic](ctx, payload)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := n.observer.CancelWhenReplaced(v, cancel)
	defer stop()
	client, err := n.peers.Client(v.Address)
	if err != nil {
		return nil, registry.ErrNoLeader.Because("leader " + v.ID + " cannot be reached")
	}
	resp, err := client.Ask(ctx, &peerpb.AskRequest{Topic: topic, Question: payload})
	if status.Code(err) == codes.Unimplemented {
		return nil, registry.Invalid("topic", topic, "not known to "+v.ID)
	}
	if err != nil {
		return nil, fmt.Errorf("ask %s about %s: %w", v.ID, topic, err)
	}
	return resp.Answer, nil
}

// QueryPeers puts a question to all other members at once and returns the answers by node
// id, when all have answered or ctx ends. A member that did not answer is missing: it is
// down, or of a version that does not know the topic. Questions must be safe to repeat.
func (n *Node) QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte {
	var (
		group   sync.WaitGroup
		mu      sync.Mutex
		answers = make(map[string][]byte)
	)
	for _, s := range n.local.Others() {
		group.Go(func() {
			client, err := n.peers.Client(string(s.Address))
			if err != nil {
				return
			}
			resp, err := client.Ask(ctx, &peerpb.AskRequest{Topic: topic, Question: payload})
			if err != nil {
				n.log.Debug("question to a peer", "topic", topic, "peer", member.NodeOf(s.ID), "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			answers[member.NodeOf(s.ID)] = resp.Answer
		})
	}
	group.Wait()
	return answers
}

// HoldsLoneRestore reports whether this node is known to hold a restore that the majority did not take, as
// a data directory from below feature level 6 can. It then acknowledges no entry, and must be wiped.
func (n *Node) HoldsLoneRestore() bool {
	return n.local.Raft() != nil && n.core.transport.HoldsLoneRestore()
}
