package api

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Outside reports whether the cluster goes on without a node, whose view of it is then misleading.
func Outside(s apiv1.Status) bool { return s.Condition == "removed" || s.Condition == "left_behind" }

// Status returns the status of the first node that is not Outside, to which later requests then go, and
// those of the nodes that it passed over. If all are outside, it returns the first.
func (c *Client) Status(ctx context.Context) (status apiv1.Status, passed []apiv1.Status, err error) {
	for {
		var next apiv1.Status
		if err := c.Do(ctx, Request{Path: Path("status"), Local: true}, &next); err != nil || !Outside(next) {
			return next, passed, err
		}
		// Through a load balancer the first node may not come again, so the addresses bound the search too.
		if len(c.bases) == 1 || len(passed) == len(c.bases) || slices.ContainsFunc(passed, func(s apiv1.Status) bool { return s.ID == next.ID }) {
			return next, nil, nil
		}
		passed = append(passed, next)
		c.first.Store((c.first.Load() + 1) % int64(len(c.bases)))
	}
}
