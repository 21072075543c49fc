package publish

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/registry"
)

// returnState is what a State may offer besides.
type returnState interface {
	// Returning is the part of a set that a client had before it reconnected, in the form that was accepted.
	Returning(*registry.SessionInfo, registry.ServiceKey, []registry.Spec) []registry.Spec
}

// keepAccepted publishes what a client had before it reconnected, after a limit has refused the first
// set of its new connection. SDKs repeat only their last request, even a refused one, so the instances
// that were accepted before it would end with the old connection. It returns an error only if the
// attempt has to be repeated.
func (s *session) keepAccepted(call context.Context, w *want, refused Change, timeout time.Duration) error {
	state, ok := s.m.opts.State.(returnState)
	s.mu.Lock()
	first := len(w.committed) == 0
	s.mu.Unlock()
	if !ok || !first {
		return nil
	}
	kept := Change{Service: w.key, Specs: state.Returning(&s.info, w.key, refused.Specs), Batch: refused.Batch}
	if len(kept.Specs) == 0 || equal(kept.Specs, refused.Specs) {
		return nil
	}
	// No want has version 0, so the command is never taken for a repeat.
	if err := s.propose(call, w, kept, 0, timeout); permanent(err) {
		return nil
	} else if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	w.committed, s.unsure = s.shared(w.key, kept.Specs), false
	return nil
}
