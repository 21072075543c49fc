package publish

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// accepted is what a client had before it reconnected, if a limit has refused the first set of its new
// connection. SDKs repeat only their last request, even a refused one, so the instances that were
// accepted before it would end with the old connection.
func (s *session) accepted(refused *part) (_ part, had bool) {
	if !errors.Is(refused.err, registry.ErrTooManyInstances) && !errors.Is(refused.err, registry.ErrDiskFull) {
		return part{}, false
	}
	w := refused.w
	s.mu.Lock()
	first := len(w.committed) == 0
	s.mu.Unlock()
	if !first {
		return part{}, false
	}
	kept := Change{Service: w.key, Specs: s.m.opts.State.Returning(&s.info, w.key, refused.change.Specs), Batch: refused.change.Batch}
	// No want has version 0, so the part is never taken for a repeat, and keeps its position in propose.
	return part{w: w, change: kept, withdrawal: refused.withdrawal}, len(kept.Specs) > 0 && !equal(kept.Specs, refused.change.Specs)
}

// keepAccepted publishes what accepted found for each refused part. That part's refusal stands,
// unless the attempt has to be repeated.
func (s *session) keepAccepted(call context.Context, refused, kept []part, timeout time.Duration) {
	if len(kept) == 0 {
		return
	}
	s.propose(call, kept, timeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, p := range kept {
		if p.err == nil {
			p.w.committed = s.shared(p.w.key, p.change.Specs)
		} else if !Permanent(p.err) {
			refused[i].err = p.err
		}
	}
}
