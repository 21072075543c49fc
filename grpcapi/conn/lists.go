package conn

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/inflight"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	// errorTooLarge is the error code of a list that is not sent.
	errorTooLarge = 413
	// pythonMessage is gRPC's default limit. The Python SDK misspells the option that raises it.
	pythonMessage = 4 << 20
	// promptRefusals is how often the Go SDK tries one call. Further refusals wait for refusalDelay.
	promptRefusals = 3
	refusalDelay   = time.Second
)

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

// List renders a list for this client. The error says that it is too large; see Refuse.
func (c *Conn) List(s *registry.Service, v message.View) ([]byte, error) {
	info, _ := c.Info()
	return c.table.lists.Within(s, v, info.maxMessage())
}

// Lend is List for a response, whose loan reserves the list. The error may also be the loan's.
func (c *Conn) Lend(ctx context.Context, s *registry.Service, v message.View, loan *inflight.Loan) ([]byte, error) {
	info, _ := c.Info()
	return c.table.lists.Lend(ctx, s, v, info.maxMessage(), loan)
}

// Refuse is the response to a read whose list is too large or that finds no memory, in the form that the
// client's SDK reports as an error. All retry after a registry.ErrOverloaded. It may wait for a second, or
// until ctx ends.
//
// The Go SDK takes a failure in a response of the request's type for an empty list, so it gets an
// ErrorResponse, as unknown clients do. It then checks its connection, keeps it, and repeats all its
// subscriptions, the refused one too. The delay slows that loop down.
func (c *Conn) Refuse(ctx context.Context, request string, why error) *payload.Payload {
	code := errorTooLarge
	if errors.Is(why, registry.ErrOverloaded) {
		code = message.ErrorServer
	} else if info, _ := c.Info(); info.checksResultCodes() {
		return message.Typed(request, code, why.Error())
	}
	if request == message.TypeSubscribe && c.refusals.Add(1) > promptRefusals {
		select {
		case <-time.After(refusalDelay):
		case <-ctx.Done():
		}
	}
	return message.Error(code, why.Error())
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

// checksResultCodes reports whether the client is known to notice a failure in a typed response.
func (i Info) checksResultCodes() bool {
	return i.is("Nacos-Java-Client") || i.is("Nacos-Python-Client") || i.is("rollcall-go")
}

// mayGzip is false for rollcall bench: older releases offer gzip, but unpack only 256 KiB.
func (i Info) mayGzip() bool { return !i.is("rollcall-bench") }
