package conn

import (
	"cmp"
	"context"
	"math"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// boundedLists are Lists that refuse large lists, compress and reserve memory; render.Cache documents the methods.
type boundedLists interface {
	Within(s *registry.Service, v message.View, accepted int) ([]byte, error)
	Lend(ctx context.Context, s *registry.Service, v message.View, accepted int, loan *inflight.Loan) ([]byte, error)
	LendUndated(s *registry.Service, v message.View, accepted int, deflate bool, loan *inflight.Loan) (plain, deflated []byte, err error)
}

// plainLists are Lists that do none of that.
type plainLists struct{ Lists }

func (l plainLists) Within(s *registry.Service, v message.View, _ int) ([]byte, error) {
	return l.List(s, v), nil
}

func (l plainLists) Lend(_ context.Context, s *registry.Service, v message.View, _ int, _ *inflight.Loan) ([]byte, error) {
	return l.List(s, v), nil
}

func (l plainLists) LendUndated(s *registry.Service, v message.View, _ int, _ bool, _ *inflight.Loan) (plain, deflated []byte, err error) {
	return l.List(s, v), nil, nil
}

func bounded(l Lists) boundedLists {
	if b, is := l.(boundedLists); is {
		return b
	}
	return plainLists{l}
}

// List renders a list for this client. The error says that it is too large.
func (c *Conn) List(s *registry.Service, v message.View) ([]byte, error) {
	return c.table.lists.Within(s, v, cmp.Or(c.SDK().MaxMessage, math.MaxInt))
}

// Lend is List for a response, whose loan reserves the list. The error may also be the loan's.
func (c *Conn) Lend(ctx context.Context, s *registry.Service, v message.View, loan *inflight.Loan) ([]byte, error) {
	return c.table.lists.Lend(ctx, s, v, cmp.Or(c.SDK().MaxMessage, math.MaxInt), loan)
}
