package auth

import (
	"crypto/sha256"
	"sync"
	"time"
)

// withholdFor is how long a caller has no shortcut after each wrong password beyond the free ones.
const withholdFor = time.Minute

// shortcut decides who may pass by a remembered password, without a turn. Not passing at once tells a caller that a
// password is wrong, even one who then hangs up, so a miss is counted when it happens. It is safe for concurrent use.
type shortcut struct {
	mu     sync.Mutex
	misses tally // different passwords, by caller
	// counted are those passwords. A client that repeats an outdated one learns nothing, and slows no neighbour.
	counted tally
}

func (s *shortcut) init() {
	s.misses = newTally(freeTries, func(int) time.Duration { return withholdFor })
	s.counted = newTally(0, func(int) time.Duration { return 0 })
}

// try takes the digest of a password, and whether it is the remembered one. A caller from whom the shortcut is
// withheld gets the same result for both. counted is true for a miss that is new.
func (s *shortcut) try(c caller, digest [sha256.Size]byte, hit bool, now time.Time) (passes, counted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Before(s.misses.get(c, now).until) {
		return false, false
	}
	if hit {
		return true, false
	}
	guess := caller{c.user + string(digest[:]), c.address}
	if counted = s.counted.get(guess, now).count == 0; counted {
		s.misses.add(c, now)
	}
	s.counted.add(guess, now)
	return false, counted
}

// unansweredError is the error of a turn that did not come, for a password that the shortcut had found wrong. The
// caller is told no more than for any other, or that would show which accounts are in use.
type unansweredError struct{ error }

func (e unansweredError) Unwrap() error { return e.error }

// Refusal is what the audit log records.
func (unansweredError) Refusal() error { return ErrUnknownUser }
