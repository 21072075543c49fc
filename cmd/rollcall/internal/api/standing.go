package api

import (
	"context"
	"net/url"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// SelectorQuery is the parameters that name a standing drain.
func SelectorQuery(s apiv1.DrainSelector) url.Values {
	query := Query("namespace", s.Namespace, "group", s.Group, "service", s.Service)
	query["select"] = s.Select
	return query
}

// StandingDrains lists those that concern a scope.
func (c *Client) StandingDrains(ctx context.Context, scope apiv1.ServiceKey) ([]apiv1.CountedDrain, error) {
	return List[apiv1.CountedDrain](ctx, c, Path("standing-drains"), ServiceQuery(scope))
}
