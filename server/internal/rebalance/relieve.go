package rebalance

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// relievedAtOnce bounds the clients that one round of relieve moves.
const relievedAtOnce = 500

// relieve moves this node's clients whose subscriptions found no memory, if another node has room for them. It returns
// the time until its next round. Clients that move must have subscribed by then, or that room would be promised twice.
func (b *Balancer) relieve(ctx context.Context) time.Duration {
	if b.port == nil || b.port.Load().Short == 0 {
		return roundPause
	}
	var room int64
	for id, load := range b.Loads(ctx) {
		if id != b.cluster.ID() && load.Accepting {
			room = max(room, load.Room)
		}
	}
	if room == 0 || b.port.ShedTo(report.Shed{Room: room, Limit: relievedAtOnce}) == 0 {
		return roundPause
	}
	return settleTime
}
