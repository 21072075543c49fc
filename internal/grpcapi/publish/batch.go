package publish

import (
	"cmp"
	"time"
)

const (
	// batchServices and batchBytes bound a command that carries several services, like a log entry.
	// A larger set goes alone.
	batchServices = 256
	batchBytes    = 256 << 10

	// gatherFrom is the smallest batch that is worth a wait. The wait is at most gatherFactor times
	// what the last command took, and at most gatherMax.
	gatherFrom   = 8
	gatherFactor = 4
	gatherMax    = 4 * time.Millisecond
)

// part is one version of a want on its way to the log.
type part struct {
	w          *want
	change     Change
	version    uint64
	withdrawal *withdrawal // nil if there is none
	err        error       // the outcome
}

// next appends to parts the first want that waits and those that can share its command, up to most.
// Registrations and withdrawals share none, because only the former end with their connection.
// So a full quota can refuse a registration although a withdrawal that waits behind it would have made room.
func (s *session) next(parts []part, most int) []part {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || len(s.queue) == 0 {
		return nil
	}
	s.expected = 0
	if !s.lowDisk.last.IsZero() && s.lowDisk.lasts(time.Now()) {
		most = min(most, cmp.Or(s.awaitedFirst(), most))
	}
	registers, room := len(s.queue[0].specs) > 0, int64(batchBytes)
	var passed []*want
	for len(s.queue) > 0 && len(parts) < most && room > 0 {
		w := s.queue[0]
		s.queue = s.queue[1:]
		if len(parts) > 0 && (len(w.specs) > 0 != registers || w.backlog > room) {
			passed = append(passed, w)
			continue
		}
		room -= w.backlog
		w.queued, w.flight = false, w.version
		w.carried = len(w.withdrawn)
		change := Change{Service: w.key, Specs: w.specs, Withdrawn: w.withdrawn, Batch: w.batch}
		parts = append(parts, part{w: w, change: change, version: w.version, withdrawal: w.withdrawal})
	}
	if len(passed) > 0 || len(s.queue) == 0 {
		s.queue = append(passed, s.queue...)
	}
	return parts
}

// gather is group commit: after a busy command, the next one waits until as many calls have arrived as
// were answered. Otherwise a client's threads would stay split in two groups that take turns, and each
// call would last two commits. A quiet connection never waits.
func (s *session) gather() {
	s.mu.Lock()
	if s.expected == 0 || len(s.queue)+s.expected < gatherFrom {
		s.mu.Unlock()
		return
	}
	gathered := make(chan struct{})
	s.gathered = gathered
	s.mu.Unlock()
	timer := time.NewTimer(min(gatherFactor*s.took, gatherMax))
	defer timer.Stop()
	select {
	case <-gathered:
	case <-timer.C:
	case <-s.ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expected, s.gathered = 0, nil
}

// arrived counts a call for gather. It needs mu.
func (s *session) arrived() {
	if s.expected = max(0, s.expected-1); s.expected == 0 && s.gathered != nil {
		close(s.gathered)
		s.gathered = nil
	}
}
