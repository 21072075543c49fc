package raftnode

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// admitsOld reports whether a member may still run 1.4.0. A node with an empty directory cannot rule that out.
func (n *Node) admitsOld() bool {
	return !n.identity.Encrypted() && n.fsm.FeatureLevel() < command.LevelEncryptedPeers
}

// keepEncrypted waits until no member can run 1.4.0 and keeps that for the next start, or until ctx ends.
func (n *Node) keepEncrypted(ctx context.Context) {
	for applied := n.fsm.Applied(); n.admitsOld(); applied = n.fsm.Applied() {
		if n.fsm.WaitApplied(ctx, applied+1) != nil {
			return
		}
	}
	if err := n.identity.SetEncrypted(); err != nil {
		n.log.Error("the data directory could not note that all members encrypt", "err", err)
	}
}
