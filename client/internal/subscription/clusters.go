package subscription

import "github.com/rollcall-io/rollcall/client/internal/snapshot"

// foreign reports whether a list is from another cluster than the one in place, so that their stamps and indexes
// cannot be compared; the mutex is held. Older nodes name no cluster, and may be members of the same one.
func (s *Subscription) foreign(l snapshot.List) bool {
	return l.Cluster != "" && s.cluster != "" && l.Cluster != s.cluster
}

// adopt makes the cluster of a list that counts the subscription's own; the mutex is held. next is that list's snapshot.
func (s *Subscription) adopt(l snapshot.List, next *snapshot.Snapshot) {
	if s.foreign(l) {
		s.set.opts.Logger.Warn("the list now comes from another cluster", "service", s.key.Name, "cluster", l.Cluster)
		s.live = snapshot.Renewed(s.live, next) // ProtectEmpty may keep the instances, but not their version
		s.wantIndex.Store(0)
		s.moved.Store(true)
	}
	if l.Cluster != "" {
		s.cluster = l.Cluster
	}
}
