package grpcapi

import (
	"context"
	"slices"

	"google.golang.org/grpc/metadata"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// negotiates reports whether a caller is offered the negotiation of abilities. Python
// refuses every call about MCP servers and agents without it, and says only later whether it is such a client.
func (s *Server) negotiates(ctx context.Context) bool {
	return !s.opts.NoPythonNegotiation ||
		!slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, "user-agent"), sdk.NegotiationMayCollide)
}
