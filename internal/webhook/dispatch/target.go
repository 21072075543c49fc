package dispatch

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// target is a webhook of this node's settings, with what only this node knows of it.
type target struct {
	webhook.Hook
	// recovered ends the pause after a failure: a test has reached the receiver, or the refused message was skipped.
	recovered chan struct{}
	// accepted and failed count messages.
	accepted, failed atomic.Uint64

	mu       sync.Mutex
	last     outcome
	lastTest time.Time
}

// outcome is how the latest attempts went.
type outcome struct {
	// problem is empty after a success.
	problem string
	// refusedID is that of the message to which a program has responded with an error.
	refusedID                 string
	lastDelivery, nextAttempt time.Time
}

func newTarget(h webhook.Hook) *target { return &target{Hook: h, recovered: make(chan struct{}, 1)} }

func (t *target) outcome() outcome {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

// setOutcome returns the problem before.
func (t *target) setOutcome(o outcome) (problem string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	problem, t.last = t.last.problem, o
	return problem
}

// resume ends the pause of a sender, or that which follows its present attempt.
func (t *target) resume() {
	select {
	case t.recovered <- struct{}{}:
	default:
	}
}

// admitTest returns 0 and counts a test, or returns how long a chat's rate limit still forbids one.
func (t *target) admitTest(now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if wait := t.lastTest.Add(chatTestEvery).Sub(now); t.Chat() && wait > 0 {
		return wait
	}
	t.lastTest = now
	return 0
}

// subscription is the command that stores the webhook in the outbox.
func (t *target) subscription() outbox.Subscribe {
	return outbox.Subscribe{Name: t.Name, Filter: t.Filter()}
}
