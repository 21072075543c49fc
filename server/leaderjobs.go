package server

import (
	"context"

	"github.com/rollcall-io/rollcall/server/internal/cleanup"
)

// cleanEmptyServices is a leader's job: it removes services that had no instances for the configured time.
func (n *Node) cleanEmptyServices(ctx context.Context, term uint64) {
	cleanup.Cleaner{State: n.state, Leader: n.raft, TTL: n.opts.EmptyServiceTTL, Now: n.raft.Now, Log: n.log}.Lead(ctx, term)
}

// expireOverrides is a leader's job: it removes overrides at their time limit.
func (n *Node) expireOverrides(ctx context.Context, term uint64) {
	overrideExpirer{
		due: n.state.Inspector().OverrideDue, propose: n.raft.ProposeAsLeader, now: n.raft.Now, log: n.log,
	}.lead(ctx, term)
}
