package publish

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// start runs the reconciler for the call that woke it. A registration's first attempt is made in the
// call's goroutine, and ends with the call or its hold. Most need no more; a goroutine takes over
// whatever is left, and all withdrawals, which must outlive their caller.
func (s *session) start(call context.Context, registers bool) {
	failed := false
	if registers && call.Err() == nil {
		failed = s.attempt(call, min(s.m.opts.Hold, s.m.opts.CommandTimeout))
		if !failed && s.rest() {
			return
		}
	}
	go s.reconcile(failed)
}

// reconcile publishes what is wanted until nothing is left or the connection has ended.
func (s *session) reconcile(failed bool) {
	for pause := s.m.opts.RetryFirst; ; failed = s.attempt(context.Background(), s.m.opts.CommandTimeout) {
		if failed {
			s.m.metrics.retries.Inc()
			s.wait(pause)
			pause = min(2*pause, s.m.opts.RetryMost)
		} else {
			pause = s.m.opts.RetryFirst
		}
		if s.rest() {
			return
		}
	}
}

// attempt publishes the first want that waits, and reports whether it has to be tried again.
func (s *session) attempt(call context.Context, timeout time.Duration) (failed bool) {
	w, change, version := s.next()
	if w == nil {
		return false
	}
	resets := s.m.resets.Load()
	err := s.propose(call, w, change, version, timeout)
	if errors.Is(err, registry.ErrTooManyInstances) || errors.Is(err, registry.ErrDiskFull) {
		err = cmp.Or(s.keepAccepted(call, w, change, timeout), err)
	}
	failed = s.settle(w, change, version, err)
	if s.m.resets.Load() != resets {
		s.m.tell(event{kind: eventOvertaken, id: s.info.ID})
	}
	return failed
}

// rest ends the reconciler unless a want waits, and reports whether it did.
func (s *session) rest() bool {
	s.mu.Lock()
	ended, idle := s.ended, s.ended || len(s.queue) == 0
	s.running = !idle
	s.mu.Unlock()
	if ended {
		s.m.settled(s)
	}
	if idle {
		s.m.reconcilers.Done()
	}
	return idle
}

// next takes the first want that waits, nil when none does.
func (s *session) next() (w *want, change Change, version uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || len(s.queue) == 0 {
		return nil, Change{}, 0
	}
	w = s.queue[0]
	s.queue = s.queue[1:]
	if len(s.queue) == 0 {
		s.queue = nil
	}
	w.queued, w.flight = false, w.version
	return w, Change{Service: w.key, Specs: w.specs, Withdrawn: w.withdrawn, Batch: w.batch}, w.version
}

// propose commits one set, in turn with the node's other connections.
func (s *session) propose(call context.Context, w *want, change Change, version uint64, timeout time.Duration) error {
	// A registration must not outlive its connection: it would replace what the client does next,
	// through another node. A withdrawal may.
	lifetime, deadline := context.Background(), int64(0)
	if len(change.Specs) > 0 {
		lifetime, deadline = s.ctx, s.m.deadline()
	}
	ctx, cancel := context.WithTimeout(lifetime, timeout)
	defer cancel()
	if len(change.Specs) > 0 {
		defer context.AfterFunc(call, cancel)()
	}
	if err := s.enterGate(ctx); err != nil {
		return err
	}
	defer func() { <-s.m.gate }()
	// This node may lag behind a deregistration, so only a linearizable read can spare the command.
	if s.redundant(w, version) && s.m.catchUp(ctx) && s.redundant(w, version) {
		s.m.metrics.unchanged.Inc()
		return nil
	}
	if ctx.Err() != nil {
		return registry.ErrTimeout
	}
	s.m.metrics.commands.Inc()
	s.sequence++
	_, err := s.m.opts.Writer.Propose(ctx, command.SessionPublish{
		Session: s.info, Sequence: s.sequence, Deadline: deadline,
		Service: w.key, Specs: slices.Clone(change.Specs), Withdrawn: change.Withdrawn, Batch: change.Batch,
	})
	return err
}

// enterGate takes one of the node's places for commands in flight.
func (s *session) enterGate(ctx context.Context) error {
	select {
	case s.m.gate <- struct{}{}:
		return nil
	default:
	}
	select {
	case s.m.gate <- struct{}{}:
		return nil
	case <-s.ctx.Done():
		return registry.ErrSessionClosed
	case <-ctx.Done():
		return registry.ErrTimeout
	}
}

// redundant tells whether a version repeats a set that this node's state still shows.
func (s *session) redundant(w *want, version uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return w.repeat && w.version == version && !s.unsure && s.shows(w)
}

// catchUp waits until this node has applied every acknowledged write; false when that failed.
func (m *Manager) catchUp(ctx context.Context) bool {
	index, err := m.opts.Writer.ReadIndex(ctx)
	return err == nil && m.opts.State.WaitApplied(ctx, index) == nil
}

// settle notes the outcome of a command and tells those who wait; again tells that it is
// to be tried once more, after a pause.
func (s *session) settle(w *want, change Change, version uint64, err error) (again bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.flight = 0
	if err == nil {
		s.unsure = false
	} else if unknown(err) {
		s.unsure = true
	}
	switch {
	case s.ended:
	case err == nil:
		w.committed, w.withdrawn = s.shared(w.key, change.Specs), w.withdrawn[len(change.Withdrawn):]
		s.settled(w, version, nil)
	case errors.Is(err, registry.ErrSessionClosed):
		s.answer(w, w.version, err)
		s.m.SessionClosed(s.info.ID)
		return true // nothing to do until the connection has ended
	case permanent(err):
		s.settled(w, version, err)
	default:
		s.enqueue(w)
		return true
	}
	return false
}

// settled ends a version and goes on with the next. It needs mu.
func (s *session) settled(w *want, version uint64, err error) {
	w.settled = version
	s.answer(w, version, err)
	if w.version != version {
		s.enqueue(w)
		return
	}
	w.specs = w.committed // after a refusal, the set from before
	s.setBacklog(w, 0)
	if len(w.specs) == 0 {
		delete(s.wants, w.key)
	}
}

// wait pauses, but not beyond the connection's end.
func (s *session) wait(pause time.Duration) {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-s.ctx.Done():
	}
}
