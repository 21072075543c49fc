package subscription

import (
	"time"

	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// put makes a list the live one unless it is older; the mutex is held. It returns what
// became of it. Data and events go together: an event is the difference between what was
// in place and what is, so none can be lost for data that was stored.
func (s *Subscription) put(l snapshot.List, index, number uint64) (outcome string) {
	old := s.live
	if !s.newer(old, l, index, number) {
		if l.Leaderless { // it may be cut off, so it does not show that the cluster has lost the newer list
			return "older"
		}
		if s.olderSince.IsZero() {
			s.olderSince = time.Now()
		}
		if time.Since(s.olderSince) < insist {
			return "older"
		}
		s.set.opts.Logger.Warn("the servers only know older lists: taking one", "service", s.key.Name)
	}
	s.olderSince = time.Time{}
	next := snapshot.Next(old, l, index, &s.turn)
	s.adopt(l, next)
	s.applied = max(s.applied, number)
	if s.set.opts.ProtectEmpty && len(next.Healthy()) == 0 && len(old.Healthy()) > 0 {
		return "protected"
	}
	outcome = "changed"
	if old.Source() == snapshot.FromServer && snapshot.Same(next, old) {
		next, outcome = snapshot.Renewed(old, next), "same"
	}
	s.live, s.unsaved = next, s.unsaved || outcome == "changed" || old.Source() != snapshot.FromServer
	s.publish()
	return outcome
}

// newer tells whether a list counts against the one in place. Where stamps come from a
// replicated log they decide, whichever node answers in which order. A stock server
// stamps each answer with the clock of the node that gives it, so there the order in
// which the requests began decides. So it does between two clusters.
func (s *Subscription) newer(old *snapshot.Snapshot, l snapshot.List, index, number uint64) bool {
	was := snapshot.VersionOf(old)
	switch {
	case old.Source() != snapshot.FromServer:
		return true
	case index == 0 || !was.Ordered:
		return number > s.applied
	case s.foreign(l) && !l.Leaderless && l.LastRefTime != 0: // a cluster that lacks the service may be a node that has lost its disk
		return number > s.applied
	case l.LastRefTime == 0: // the server knows no such service, any more or yet
		return was.Stamp == 0 || (index > was.Index && !s.foreign(l))
	case was.Stamp == 0:
		return index >= was.Index
	}
	return l.LastRefTime >= was.Stamp
}

// publish shows the snapshot that counts and wakes the listeners; the mutex is held, or
// nobody else knows the subscription yet.
func (s *Subscription) publish() {
	now := s.live
	if s.pinned != nil {
		now = s.pinned
	}
	before := s.current.Swap(now)
	if before == now || before.Source() == now.Source() && snapshot.Same(before, now) {
		return
	}
	for l := range s.listeners {
		select {
		case l.signal <- struct{}{}:
		default:
		}
	}
}
