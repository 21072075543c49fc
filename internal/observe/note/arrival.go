package note

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Arrival is when a request reached this node, and what the node had applied by then.
type Arrival struct {
	At      time.Time
	Applied uint64
}

// Call is what the node knows of the request's place in the log without asking another.
func (a Arrival) Call() command.Call { return command.Call{Index: max(a.Applied, 1), AtLeast: true} }

type arrivalKey struct{}

// WithArrival returns a context under which a deregistration counts from an arrival, not from its proposal.
func WithArrival(ctx context.Context, a Arrival) context.Context {
	return context.WithValue(ctx, arrivalKey{}, a)
}

// ArrivalFrom is the arrival of a context, if it has one.
func ArrivalFrom(ctx context.Context) (Arrival, bool) {
	a, found := ctx.Value(arrivalKey{}).(Arrival)
	return a, found
}
