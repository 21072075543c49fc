package agent

import (
	"context"
	"time"
)

// Lookup asks for the instances of a service as an application does before each request, which subscribes if the SDK
// sees a need. took is the time within the SDK.
func (c *Client) Lookup(ctx context.Context, group, service string) (hosts []Host, took time.Duration, err error) {
	l, err := c.do(ctx, "lookup", group, service)
	return l.Hosts, time.Duration(l.Ended-l.Began) * time.Microsecond, err
}
