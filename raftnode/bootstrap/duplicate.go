package bootstrap

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

// duplicatePause is the pause between two searches for a duplicate.
const duplicatePause = time.Second

// WatchForDuplicate returns an error when another process runs on a copy of this data directory
// and has this member's place in the cluster, and nil when ctx ends. Two such processes could
// vote twice in one term. Only a node without a leader searches, because the leader replicates to
// the process that has the place. See raftnode/DESIGN.md.
func WatchForDuplicate(ctx context.Context, b *Bootstrap) error {
	for {
		if b.opts.Observer.Load().ID == "" && len(b.opts.Local.Others()) > 0 {
			if address := findDuplicate(ctx, b); address != "" {
				return member.Duplicate(b.opts.Local.Node, address)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(duplicatePause):
		}
	}
}

// findDuplicate tries this member's address in its own configuration, then in the leader's,
// which is newer if the copy took the place while this node was down.
func findDuplicate(ctx context.Context, b *Bootstrap) (address string) {
	local := b.opts.Local
	taken := func(address string) bool {
		a, err := hello(ctx, b, address)
		return err == nil && member.IDOf(a.Node) == local.ID() && a.Process != b.process
	}
	own, known := member.Find(local.Servers(), local.ID())
	if known && taken(string(own.Address)) {
		return string(own.Address)
	}
	for _, other := range knownAddresses(b) {
		a, err := hello(ctx, b, other)
		if err != nil || a.Leader.GetAddress() != a.Node.GetAddress() {
			continue
		}
		for _, m := range a.Members {
			if member.IDOf(m) == local.ID() && taken(m.Address) {
				return m.Address
			}
		}
	}
	return ""
}
