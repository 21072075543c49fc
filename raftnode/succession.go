package raftnode

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/internal/succession"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/readiness"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// halted returns an error that says what to do if this node must serve nobody until an operator acts.
func (n *Node) halted() error {
	if err := n.guard.Halted(); err != nil {
		return err
	}
	return n.identity.Second()
}

// onTrial reports whether this node must pass its trial before it runs. Without a peer port it can neither
// ask nor end anybody, so the trial waits for a start with one.
func (n *Node) onTrial() bool { return n.guard.OnTrial() && n.opts.open() }

// passTrial reports whether a recovered node may run; see succession.Guard.Try.
func (n *Node) passTrial(ctx context.Context) (passed bool, err error) {
	// The old members refuse this node's new cluster id, but respond to a node that has none.
	anonymous := mux.New(mux.Options{
		Secret: n.opts.Secret, TLS: n.opts.TLS, Reload: n.opts.Reload, Dial: n.opts.Dial, AdmitsOld: n.admitsOld,
		Self: func() mux.Identity { return mux.Identity{} },
	})
	peers := transport.NewPeers(anonymous)
	passed, err = n.guard.Try(ctx, peers, n.opts.ElectionTimeout)
	peers.Close()
	return passed, errors.Join(err, anonymous.Close())
}

// entry explains a starting node, which may be on trial.
type entry struct {
	readiness.Entry
	guard *succession.Guard
}

func (e entry) Awaited() string {
	if e.guard.OnTrial() {
		return "asking the members that the recovery dropped whether they have a leader"
	}
	return e.Entry.Awaited()
}

// salvageAfter is long enough for a replaced node to close its peer connections, so that its log stays as it is.
const salvageAfter = time.Second

// salvageIfReplaced loads all that a replaced node holds, for a backup. It returns then, or when ctx ends.
func (n *Node) salvageIfReplaced(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-n.guard.Replaced():
	}
	if !clock.Sleep(ctx, salvageAfter) {
		return
	}
	if err := n.lastRun.Salvage(ctx); err != nil && ctx.Err() == nil {
		n.log.Warn("no backup can be saved from this node", "reason", err)
	}
}

// Salvageable reports whether a recovery has replaced this node's cluster, and its state is loaded for a backup.
func (n *Node) Salvageable() bool { return n.lastRun.Salvaged() }

// OldMembers are the sorted ids of the nodes that dial this one with the data of a cluster that it has replaced.
func (n *Node) OldMembers() []string { return n.guard.OldMembers() }
