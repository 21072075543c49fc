package grpcapi

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
)

// forwardingHeaders are spelled as in gRPC's metadata.
var forwardingHeaders = strings.Fields(strings.ToLower(strings.Join(anonymous.ForwardingHeaders, " ")))

// origin is where a call comes from. As an account.Grant, it holds while that address needs no login.
type origin struct {
	server    *Server
	peer      netip.Addr
	forwarded bool
}

func (s *Server) originOf(ctx context.Context, c *conn.Conn) origin {
	peer := c.Addr().Addr().Unmap()
	sent := func(name string) bool { return metadata.ValueFromIncomingContext(ctx, name) != nil }
	// Forwarding headers matter only on loopback: every other address is another machine anyway.
	return origin{s, peer, peer.IsLoopback() && slices.ContainsFunc(forwardingHeaders, sent)}
}

// Holds reports whether the caller needs no login. No call on this port is administration.
func (o origin) Holds() bool { return o.server.opts.Anonymous(o.peer, o.forwarded).Covers(false) }

// accessFor is nil for a caller who needs no login. Its connection then ends once it needs one.
func (s *Server) accessFor(ctx context.Context, c *conn.Conn) Access {
	from := s.originOf(ctx, c)
	if !from.Holds() {
		return s.opts.Access
	}
	if state := c.State(); !state.Anonymous.Load() {
		state.Anonymous.Store(true)
		c.Authorized(from)
	}
	return nil
}
