package api

import (
	"cmp"
	"context"

	"golang.org/x/sync/errgroup"
)

// Workers is the number of requests that Each has in flight.
const Workers = 8

// Each calls do for all items, Workers at a time, and waits for the calls. The first error
// cancels the others and is returned.
func Each[T any](ctx context.Context, items []T, do func(ctx context.Context, i int, item T) error) error {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(Workers)
	for i := 0; i < len(items) && running.Err() == nil; i++ {
		group.Go(func() error { return do(running, i, items[i]) })
	}
	return cmp.Or(group.Wait(), ctx.Err())
}
