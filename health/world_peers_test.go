package health

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// others are the nodes that this one can reach, but itself.
func (n *node) others() (all []*node) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, other := range n.nodes {
		if other.id != n.id && !other.down && !n.apart {
			all = append(all, other)
		}
	}
	return all
}

func (n *node) AskSilent(ctx context.Context) (all []liveness.SilentNotes) {
	if !clock.Sleep(ctx, time.Millisecond) {
		return nil
	}
	for _, other := range n.others() {
		all = append(all, other.monitor.Silent())
	}
	return all
}

func (n *node) TellRenewed(ctx context.Context, refs []registry.LeaseRef) {
	n.mu.Lock()
	takes := n.tellTime
	n.mu.Unlock()
	if !clock.Sleep(ctx, takes) {
		return
	}
	for _, other := range n.others() {
		other.monitor.Renewed(refs)
	}
}
