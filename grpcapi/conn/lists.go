package conn

import (
	"context"
	"math"
	"strings"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/registry"
)

// pythonMessage is gRPC's default limit. The Python SDK misspells the option that raises it.
const pythonMessage = 4 << 20

// boundedLists are Lists that refuse large lists, compress and reserve memory; render.Cache documents the methods.
type boundedLists interface {
	Within(s *registry.Service, v message.View, accepted int) ([]byte, error)
	Lend(ctx context.Context, s *registry.Service, v message.View, accepted int, loan *inflight.Loan) ([]byte, error)
	LendPushed(s *registry.Service, v message.View, accepted int, deflate bool, loan *inflight.Loan) (plain, deflated []byte, err error)
}

// plainLists are Lists that do none of that.
type plainLists struct{ Lists }

func (l plainLists) Within(s *registry.Service, v message.View, _ int) ([]byte, error) {
	return l.List(s, v), nil
}

func (l plainLists) Lend(_ context.Context, s *registry.Service, v message.View, _ int, _ *inflight.Loan) ([]byte, error) {
	return l.List(s, v), nil
}

func (l plainLists) LendPushed(s *registry.Service, v message.View, _ int, _ bool, _ *inflight.Loan) (plain, deflated []byte, err error) {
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
	info, _ := c.Info()
	return c.table.lists.Within(s, v, info.maxMessage())
}

// Lend is List for a response, whose loan reserves the list. The error may also be the loan's.
func (c *Conn) Lend(ctx context.Context, s *registry.Service, v message.View, loan *inflight.Loan) ([]byte, error) {
	info, _ := c.Info()
	return c.table.lists.Lend(ctx, s, v, info.maxMessage(), loan)
}

// is reports whether the client has this name.
func (i Info) is(name string) bool {
	own, _, _ := strings.Cut(i.Version, ":")
	return strings.EqualFold(own, name)
}

// maxMessage is the largest message that the client accepts however it is configured.
func (i Info) maxMessage() int {
	if i.is("Nacos-Python-Client") {
		return pythonMessage
	}
	return math.MaxInt
}

// mayGzip is false for rollcall bench: older releases offer gzip, but unpack only 256 KiB.
func (i Info) mayGzip() bool { return !i.is("rollcall-bench") }
