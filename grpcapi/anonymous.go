package grpcapi

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
)

// forwardingHeaders are spelled as in gRPC's metadata.
var forwardingHeaders = strings.Fields(strings.ToLower(strings.Join(anonymous.ForwardingHeaders, " ")))

// origin is where a call comes from. As an account.Grant, it holds while that place needs no login.
type origin struct {
	server    *Server
	peer      netip.Addr
	forwarded bool
}

func (s *Server) originOf(ctx context.Context, c *conn.Conn) origin {
	peer := c.Addr().Addr().Unmap()
	sent := func(name string) bool { return metadata.ValueFromIncomingContext(ctx, name) != nil }
	// Only a caller on loopback can lose by a header, so the others are spared the search.
	return origin{s, peer, peer.IsLoopback() && slices.ContainsFunc(forwardingHeaders, sent)}
}

// Holds reports whether the caller needs no login. No call on this port is administration.
func (o origin) Holds() bool { return o.server.opts.Anonymous(o.peer, o.forwarded).Covers(false) }

// accessFor is nil for a call that needs no login.
func (s *Server) accessFor(ctx context.Context, c *conn.Conn) Access {
	if s.originOf(ctx, c).Holds() {
		return nil
	}
	return s.opts.Access
}

// admitAnonymous notes a new connection that needs no login, so that it ends once it needs one.
func (s *Server) admitAnonymous(ctx context.Context, c *conn.Conn) {
	if from := s.originOf(ctx, c); from.Holds() {
		c.Proven(from)
	}
}
