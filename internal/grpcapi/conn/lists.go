package conn

import (
	"cmp"
	"context"
	"math"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// List renders a list for this client. The error says that it is too large.
func (c *Conn) List(s *registry.Service, v message.View) ([]byte, error) {
	return c.table.opts.Lists.Within(s, v, cmp.Or(c.SDK().MaxMessage, math.MaxInt))
}

// Lend renders a list for a response, and reserves it on the loan. The error says that it is too large, or is the loan's.
func (c *Conn) Lend(ctx context.Context, s *registry.Service, v message.View, loan *inflight.Loan) ([]byte, error) {
	return c.table.opts.Lists.Lend(ctx, s, v, cmp.Or(c.SDK().MaxMessage, math.MaxInt), loan)
}
