package server

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/server/internal/signingkey"
)

// authOptions are those of the node's Authority.
func (n *Node) authOptions() auth.Options {
	return auth.Options{Accounts: n.state.Accounts, TokenTTL: n.opts.AuthTokenTTL, WallClock: n.raft.Now,
		MinPassword: n.opts.AuthMinPasswordLength, Directory: n.authDirectory(), TokenUsed: n.tokens.Used, CatchUp: n.awaitAcknowledged}
}

// awaitAcknowledged blocks until this node has applied every write that was acknowledged before the call.
func (n *Node) awaitAcknowledged(ctx context.Context) error {
	index, err := n.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return n.state.WaitApplied(ctx, index)
}

func (n *Node) signingKey() signingkey.Service {
	own := signingkey.Settings{Auth: true, TokenTTL: n.authority.TokenTTL(), MaxLevel: n.opts.featureLevel()}
	return signingkey.Service{State: n.state, Cluster: n.raft, Own: own}
}
