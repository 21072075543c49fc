package raftnode

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// deregister proposes a command.Deregister with its command.Call. It asks other members only if Apply needs the exact one.
func (n *Node) deregister(ctx context.Context, cmd command.Command, level uint32) (command.Result, error) {
	arrival, found := note.ArrivalFrom(ctx)
	if !found {
		arrival = note.Arrival{At: time.Now(), Applied: n.fsm.Applied()}
	}
	deadline := time.Now().Add(n.opts.WriteTimeout)
	propose := func(ctx context.Context, call command.Call) (command.Result, error) {
		return n.opts.Tracer.Propose(ctx, loggedAs(ctx, withCall(cmd, call), level), n.router.Propose)
	}
	result, err := propose(ctx, arrival.Call())
	if !errors.Is(err, registry.ErrGuardFailed) {
		return result, err
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	return propose(ctx, command.Call{Index: n.IndexAt(ctx, arrival.At)})
}

// withCall takes a command.Deregister, which may be in an envelope.
func withCall(cmd command.Command, call command.Call) command.Command {
	switch c := cmd.(type) {
	case command.Envelope:
		c.Command = withCall(c.Command, call)
		return c
	case command.Deregister:
		c.Call = call
		return c
	}
	return cmd
}

// IndexAt is the index for the command.Call of a request that arrived at a moment. It covers every write that was
// acknowledged before, provided that this node has since applied a command which it proposed after that moment.
// It asks all members, and blocks for under a second. If no majority remembers the moment, it is the applied index.
func (n *Node) IndexAt(ctx context.Context, moment time.Time) uint64 {
	applied := n.fsm.Applied()
	index, found := n.core.history.Find(ctx, moment, n.local.ID(), n.local.Servers(), n.QueryPeers)
	if !found {
		return applied
	}
	return min(index+n.position.Offset(), applied)
}
