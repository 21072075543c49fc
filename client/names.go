package client

import (
	"cmp"
	"context"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// ServiceNames are the names of all services of a group, DefaultGroup when empty, without
// the group, in the server's order. It asks for one page of 500 after the other, of any
// server, and blocks for Options.Timeout at most over all of them; a service that comes or
// goes meanwhile may be missing, or be there twice, and a node may be a moment behind the
// one that took a registration. Errors: *ServerError, when a server
// refused; ErrUnavailable, with the context's when that ended it; ErrClosed.
func (c *Client) ServiceNames(ctx context.Context, group string) ([]string, error) {
	return c.SelectServiceNames(ctx, group, "")
}

// SelectServiceNames is ServiceNames for the services that match a label selector of Nacos:
// "SERVICE.metadata.KEY = 'VALUE'", or "INSTANCE.metadata.KEY = 'VALUE'" for services with such an
// instance. The server evaluates it: rollcall and Nacos 1 do, Nacos 2 ignores it and lists all.
func (c *Client) SelectServiceNames(ctx context.Context, group, selector string) ([]string, error) {
	return c.servers.ServiceNames(ctx, cmp.Or(group, DefaultGroup), selector)
}

// ServerStatus is what one server says of itself: "UP" when it serves, "DOWN" and the like
// otherwise. It asks each server once, until one answers, and blocks for Options.Timeout
// at most. Errors: as those of ServiceNames.
func (c *Client) ServerStatus(ctx context.Context) (string, error) {
	return c.api.ServerStatus(ctx)
}

// Cached is what the client knows of a service that is followed, without a handle: false
// when nobody follows it with all its clusters, or nothing is known yet. It blocks on
// nothing and allocates nothing.
func (c *Client) Cached(name ServiceName) (*Snapshot, bool) {
	name, err := naming.NormalName(name)
	if err != nil {
		return nil, false
	}
	s := c.subscriptions.Snapshot(name)
	return s, s != nil && s.Source() != FromNowhere
}

// Followed are the services that are followed, sorted, each once whatever the clusters. It
// does not block.
func (c *Client) Followed() []ServiceName { return c.subscriptions.Names() }
