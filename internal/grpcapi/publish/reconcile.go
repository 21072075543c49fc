package publish

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// start runs the reconciler for the call that woke it. A registration's first attempt is made in the
// call's goroutine, and ends with the call or its hold, so it carries no other call's set. Most need no
// more; a goroutine takes over whatever is left, and all withdrawals, which must outlive their caller.
func (s *session) start(call context.Context, registers bool) {
	failed := false
	if registers && call.Err() == nil {
		failed = s.attempt(call, min(s.m.opts.Hold, s.m.opts.CommandTimeout), 1)
		if !failed && s.rest() {
			return
		}
	}
	go s.reconcile(failed)
}

// reconcile publishes what is wanted until nothing is left or the connection has ended.
func (s *session) reconcile(failed bool) {
	for pause := s.m.opts.RetryFirst; ; failed = s.attempt(context.Background(), s.m.opts.CommandTimeout, batchServices) {
		if failed {
			s.wait(pause)
			pause = min(2*pause, s.m.opts.RetryMost)
		} else {
			pause = s.m.opts.RetryFirst
			s.gather()
		}
		if s.rest() {
			return
		}
	}
}

// attempt publishes the wants that wait, up to most, and reports whether all of them have to be tried
// again. If only some have, no pause follows: it would hold up the connection's other services.
func (s *session) attempt(call context.Context, timeout time.Duration, most int) (failed bool) {
	var lone [1]part
	parts := s.next(lone[:0], most)
	if len(parts) == 0 {
		return false
	}
	resets, began := s.m.resets.Load(), time.Now()
	s.propose(call, parts, timeout)
	s.took = time.Since(began)
	var refused, kept []part
	again := 0
	for i := range parts {
		if before, had := s.accepted(&parts[i]); had {
			refused, kept = append(refused, parts[i]), append(kept, before)
		} else if s.recordOutcome(&parts[i]) {
			again++
		}
	}
	s.keepAccepted(call, refused, kept, timeout)
	for i := range refused {
		if s.recordOutcome(&refused[i]) {
			again++
		}
	}
	s.m.metrics.retries.Add(float64(again))
	if s.m.resets.Load() != resets {
		s.m.tell(event{kind: eventOvertaken, id: s.info.ID})
	}
	return again == len(parts)
}

// rest ends the reconciler unless a want waits, and reports whether it did.
func (s *session) rest() bool {
	s.mu.Lock()
	ended, idle := s.ended, s.ended || len(s.queue) == 0
	s.running = !idle
	s.mu.Unlock()
	if ended {
		s.m.afterLastCommand(s)
	}
	if idle {
		s.m.reconcilers.Done()
	}
	return idle
}

// recordOutcome notes the outcome of a part and tells those who wait; again tells that it is
// to be tried once more.
func (s *session) recordOutcome(p *part) (again bool) {
	w, change, version, err := p.w, &p.change, p.version, p.err
	s.mu.Lock()
	defer s.mu.Unlock()
	w.flight = 0
	w.landed(err == nil)
	switch {
	case s.ended:
	case err == nil:
		if w.lowDisk && len(change.Specs) > 0 { // a withdrawal succeeds on a low disk too
			s.lowDisk = lowDisk{}
		}
		w.lowDisk = false
		w.committed = s.shared(w.key, change.Specs)
		s.finishVersion(w, version, nil)
	case errors.Is(err, registry.ErrSessionClosed):
		s.answer(w, w.version, err)
		s.m.SessionClosed(s.info.ID)
		return true // nothing to do until the connection has ended
	case Permanent(err):
		if version == w.refill {
			s.refillAfter = time.Now().Add(refillPause).UnixNano()
		}
		s.finishVersion(w, version, err)
	default:
		if w.lowDisk = errors.Is(err, registry.ErrDiskFull); !w.lowDisk {
			s.lowDisk = lowDisk{}
		} else if s.lowDisk.refused(time.Now()) {
			s.answer(w, version, errLowDisk)
		}
		s.enqueue(w)
		return true
	}
	return false
}

// finishVersion ends a version and goes on with the next. It needs mu.
func (s *session) finishVersion(w *want, version uint64, err error) {
	w.settled = version
	s.answer(w, version, err)
	if w.version != version {
		s.enqueue(w)
		return
	}
	if len(w.withdrawn) == 0 {
		w.withdrawal = nil
	}
	w.specs = w.committed // after a refusal, the set from before
	s.setBacklog(w, 0)
	if len(w.specs) == 0 {
		delete(s.wants, w.key)
	}
}

// wait pauses, but not beyond the connection's end. While the disk is low, the next call ends the pause too.
func (s *session) wait(pause time.Duration) {
	var called chan struct{}
	s.mu.Lock()
	if s.lowDisk.lasts(time.Now()) {
		if slices.ContainsFunc(s.queue, awaited) {
			s.mu.Unlock()
			return
		}
		called = make(chan struct{})
		s.expected, s.gathered = 1, called
	}
	s.mu.Unlock()
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-called:
	case <-s.ctx.Done():
	}
}
