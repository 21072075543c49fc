// Package readyonce derives a node's condition for programs that embed a protocol server and give
// it only a readiness check.
package readyonce

import (
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Condition returns a function that reports Starting until ready has passed once, then Serving.
func Condition(ready func() error) func() roster.Condition {
	var passed atomic.Bool
	return func() roster.Condition {
		if !passed.Load() {
			if ready() != nil {
				return roster.Starting
			}
			passed.Store(true)
		}
		return roster.Serving
	}
}
