package subscription

import (
	"sync/atomic"

	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// awaited is a push that is acknowledged once its list has been fetched. A newer one replaces it.
type awaited struct {
	stamp int64
	begun uint64 // the number of the last request before it
	done  func()
}

// WhenHeld calls done once every subscription of a service has the list of a push, so that the acknowledgement tells
// the server what callers get. It does not block, and done may never be called.
func (set *Set) WhenHeld(name naming.ServiceName, stamp int64, done func()) {
	var left atomic.Int32
	left.Store(1)
	one := func() {
		if left.Add(-1) == 0 {
			done()
		}
	}
	for _, s := range set.named(func(k snapshot.ListKey) bool { return k.Name == name }) {
		if left.Add(1); !s.await(stamp, one) {
			one()
		}
	}
	one()
}

// await returns false if the list is in place already. A higher stamp does not show that: it may be another cluster's.
func (s *Subscription) await(stamp int64, done func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.live.Source() == snapshot.FromServer && snapshot.VersionOf(s.live).Stamp == stamp {
		return false
	}
	s.awaited = awaited{stamp, s.begun, done}
	s.kick()
	return true
}

// arrived returns what is to be called now that a list is in place, or nil; the mutex is held. Without an index, or for
// an unknown service, stamps say nothing, and any request that began after the push will do.
func (s *Subscription) arrived(l snapshot.List, index, number uint64) (done func()) {
	if s.foreign(l) { // it was not taken
		return nil
	}
	a := s.awaited
	reached := max(l.LastRefTime, snapshot.VersionOf(s.live).Stamp) >= a.stamp
	if l.LastRefTime == a.stamp || number > a.begun && (reached || index == 0 || l.LastRefTime == 0) {
		s.awaited = awaited{}
		return a.done
	}
	return nil
}
