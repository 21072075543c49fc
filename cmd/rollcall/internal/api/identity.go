package api

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Whoami asks a node what this caller may do. It needs no leader.
func (c *Client) Whoami(ctx context.Context) (id apiv1.Identity, err error) {
	err = c.Do(ctx, Request{Path: Path("whoami"), Local: true}, &id)
	return id, err
}

// Anonymous returns a client without credentials, which shares the connections of c.
func (c *Client) Anonymous() *Client {
	anonymous := c.As(c.agent)
	anonymous.cfg.Token = ""
	anonymous.cfg.User = ""
	anonymous.first.Store(c.first.Load())
	return anonymous
}

// IgnoresLogins reports whether id comes from a node up to 1.4.0 without --auth, which lets everybody do everything.
func IgnoresLogins(id apiv1.Identity) bool { return !id.Auth && id.AuthMode == "" }

// Administers reports whether the caller may do administration.
func Administers(id apiv1.Identity) bool { return id.Admin || IgnoresLogins(id) }
