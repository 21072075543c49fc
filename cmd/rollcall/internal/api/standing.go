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

// StandingDrains lists those that concern a scope. A node of 1.1.0 or earlier has none.
func (c *Client) StandingDrains(ctx context.Context, scope apiv1.ServiceKey) ([]apiv1.CountedDrain, error) {
	all, err := List[apiv1.CountedDrain](ctx, c, Path("standing-drains"), ServiceQuery(scope))
	if IsNotFound(err) {
		return []apiv1.CountedDrain{}, nil
	}
	return all, err
}
