// Package clock holds waits that a context can end, and notices steps of the wall clock.
package clock

import (
	"context"
	"time"
)

// Sleep blocks for d, or until ctx ends: then it is false.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
