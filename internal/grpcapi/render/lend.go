package render

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// small is the size below which rendering is not counted, nor a push: gRPC takes only 64 KiB of those
// for a connection.
const small = minDeflated

var errWouldWait = errors.New("no room at once")

// room is what a loan holds for rendering. The zero value has no limit.
type room struct {
	loan    *inflight.Loan
	mayWait bool // a lack of room is errWouldWait
	paid    int64
	lacks   int64
}

// cover has the loan hold so many bytes for rendering. It does not block.
func (r *room) cover(bytes int) error {
	r.lacks = int64(bytes) - r.paid
	switch {
	case r.loan == nil || r.lacks <= 0 || bytes < small:
		return nil
	case !r.mayWait:
		if err := r.loan.Take(r.lacks); err != nil {
			return err
		}
	case !r.loan.Try(r.lacks):
		return errWouldWait
	}
	r.paid += r.lacks
	return nil
}

// offer reserves memory for work that can be left out, so a lack of room is no refusal.
func (r *room) offer(bytes int) bool {
	optional := *r
	optional.mayWait = true
	err := optional.cover(bytes)
	r.paid = optional.paid
	return err == nil
}

// Lend renders a list for a response. The loan pays for rendering, for which it may wait a moment, and then
// shares the list. Errors other than Oversized are the loan's.
func (c *Cache) Lend(ctx context.Context, s *registry.Service, v message.View, accepted int, loan *inflight.Loan) ([]byte, error) {
	r := room{loan: loan, mayWait: true}
	list, err := c.within(s, v, accepted, &r)
	if errors.Is(err, errWouldWait) {
		if err = loan.Wait(ctx, r.lacks); err == nil {
			r.paid += r.lacks
			list, err = c.within(s, v, accepted, &r)
		}
	}
	if err != nil {
		loan.Give(r.paid)
		return nil, err
	}
	return list, loan.Share(list, r.paid)
}

// LendPushed renders a list for a push, and never waits for memory. The compressed list ends before the value of
// lastRefTime, which differs between pushes. The loan shares the compressed list if there is one, and stays empty for
// a small push. A list that the loan could never hold is reported as Oversized.
func (c *Cache) LendPushed(
	s *registry.Service, v message.View, accepted int, deflate bool, loan *inflight.Loan,
) (plain, deflated []byte, err error) {
	r := room{loan: loan}
	plain, deflated, err = c.pushed(s, v, accepted, deflate, &r)
	if errors.As(err, new(*inflight.TooLargeError)) {
		size, _ := estimate(s, v)
		tooLarge := Oversized{Service: s.Key, Size: size, Limit: min(accepted, c.maxMessage)}
		c.refused.add(tooLarge, v)
		err = tooLarge
	}
	sent := plain
	if deflated != nil {
		sent = deflated
	}
	if err != nil || len(sent) < small {
		loan.Give(r.paid)
		return plain, deflated, err
	}
	return plain, deflated, loan.Share(sent, r.paid)
}
