package outbox

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// FailureWindow is for how long a Failure is kept.
	FailureWindow = 5 * time.Minute
	// maxFailures bounds Failures, to about 5 MB.
	maxFailures = 50_000
)

// Failure is a usable instance that was lost without a deregistration or a drain.
type Failure struct {
	Key registry.InstanceKey
	// Registered and At are in milliseconds since 1970.
	Registered, At int64
}

// Failures keeps the recent failures that one node has seen. They are no part of an Outbox or of the replicated state.
// The zero value is empty. It is not safe for concurrent use.
type Failures struct{ list []Failure }

// Add records the newest failure.
func (f *Failures) Add(failure Failure) {
	stale := 0
	for stale < len(f.list) && (f.list[stale].At < failure.At-FailureWindow.Milliseconds() || len(f.list)-stale >= maxFailures) {
		stale++
	}
	f.list = append(f.list[stale:], failure)
}

// List is the failures so far, the oldest first. Later ones do not change it.
func (f *Failures) List() []Failure { return slices.Clip(f.list) }
