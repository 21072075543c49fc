package diagnostics

import (
	"context"
	"time"
)

// pings is how many round trips are measured to each peer.
const pings = 3

// roundTrip returns the shortest of a few pings, and 0 when none succeeds. The first may have to connect.
func (n Node) roundTrip(ctx context.Context, id, address string) (shortest time.Duration) {
	if n.Ping == nil || id == "" || id == n.Cluster.ID() {
		return 0
	}
	for range pings {
		began := time.Now()
		if n.Ping(ctx, address) != nil {
			break
		}
		if took := time.Since(began); shortest == 0 || took < shortest {
			shortest = took
		}
	}
	return shortest
}
