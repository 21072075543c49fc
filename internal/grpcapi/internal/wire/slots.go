package wire

import "sync/atomic"

// maxOverflow is the number of spare slots that all connections of a port share.
const maxOverflow = 256

// spareSlots count calls that hold no memory: they wait for a stream slot, or are told that there is no room, or are
// health checks. A call without a spare slot gets a gRPC status, which costs nothing to keep but makes clients
// give up their connection.
type spareSlots struct{ taken atomic.Int32 }

// take returns s, or nil if limit slots are taken.
func (s *spareSlots) take(limit int32) *spareSlots {
	if s.taken.Add(1) > limit {
		s.leave()
		return nil
	}
	return s
}

// leave does nothing for nil.
func (s *spareSlots) leave() {
	if s != nil {
		s.taken.Add(-1)
	}
}
