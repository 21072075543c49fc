package bootstrap

import (
	"context"
	"time"
)

// FoundingWait is how long an empty node with an open peer port listens for members of an existing
// cluster before it founds one alone. A member redials within 0.6 s of a failed dial, and a dial to
// a host that was down fails after 2 s.
const FoundingWait = 4 * time.Second

// expect is the number of empty nodes that found a cluster.
func (b *Bootstrap) expect() int {
	if !b.opts.Clustered {
		return 1
	}
	return b.opts.Expect
}

// WouldFoundAlone reports whether this node has fellow members, and flags with which it would ask
// none of them after the loss of its disk.
func (b *Bootstrap) WouldFoundAlone() bool {
	return b.expect() == 1 && len(b.joinList()) == 0 && len(b.opts.Local.Others()) > 0
}

// WarnIfAlone logs a warning once WouldFoundAlone holds. It returns then, or when ctx ends.
func (b *Bootstrap) WarnIfAlone(ctx context.Context) {
	for !b.WouldFoundAlone() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
	b.opts.Log.Warn("with an empty data directory this node would found a second cluster unless a member reached it in time: "+
		"name the other members in --join", "wait", FoundingWait)
}
