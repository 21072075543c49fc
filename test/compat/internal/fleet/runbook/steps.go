package runbook

import (
	"context"
	"errors"
	"time"
)

// step is a part of a runbook.
type step func(context.Context) error

// inTurn stops at the first error.
func inTurn(ctx context.Context, steps ...step) error {
	for _, s := range steps {
		if err := errors.Join(s(ctx), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// when is the steps if the condition holds, and otherwise nothing.
func when(condition bool, steps ...step) step {
	return func(ctx context.Context) error {
		if !condition {
			return nil
		}
		return inTurn(ctx, steps...)
	}
}

// do is a step that cannot fail.
func do(f func()) step { return func(context.Context) error { f(); return nil } }

// wait lets time pass, as a person or a machine takes it.
func wait(d time.Duration) step {
	return func(ctx context.Context) error {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
		return nil
	}
}
