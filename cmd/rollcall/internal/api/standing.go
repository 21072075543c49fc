package api

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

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

// DoStanding is Do for a route about one standing drain.
func (c *Client) DoStanding(ctx context.Context, r Request, response any) error {
	return c.explainOlder(c.Do(ctx, r, response), "standing drains")
}

// explainOlder is for the routes of rules that 1.1.0 lacks. Only a node without those routes responds with 404.
func (c *Client) explainOlder(err error, rules string) error {
	if refusal, is := errors.AsType[*Error](err); is && strings.Contains(refusal.Message, "need feature level") { // no outage, whatever its status says
		return errors.New(refusal.Message)
	}
	if IsNotFound(err) {
		return fmt.Errorf("%s runs 1.1.0 or earlier, which has no %s: upgrade all members", c.Host(), rules)
	}
	return err
}
