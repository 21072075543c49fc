package wire

import "sync/atomic"

// maxOverflow is the number of seats that all connections of a port share.
const maxOverflow = 256

// seats count calls that hold no memory: they wait for a place, or are told that there is no room, or are
// health checks. A call without a seat gets a gRPC status, which costs nothing to keep but makes clients
// give up their connection.
type seats struct{ taken atomic.Int32 }

// take returns s, or nil if limit seats are taken.
func (s *seats) take(limit int32) *seats {
	if s.taken.Add(1) > limit {
		s.leave()
		return nil
	}
	return s
}

// leave does nothing for nil.
func (s *seats) leave() {
	if s != nil {
		s.taken.Add(-1)
	}
}
