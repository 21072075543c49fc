package clock

import "time"

// Steps measures how a wall clock moves against the monotonic one. It is not safe for concurrent use.
type Steps struct {
	looked time.Time
	wall   int64 // at that look, in nanoseconds since 1970
}

// Look takes a reading of the wall clock that was made just now, and returns how far that clock has been set since the
// last look. That is negative for a step back, and 0 at the first look.
func (s *Steps) Look(wall time.Time) (step time.Duration) {
	now := time.Now()
	if !s.looked.IsZero() {
		step = time.Duration(wall.UnixNano()-s.wall) - now.Sub(s.looked)
	}
	s.looked = now
	s.wall = wall.UnixNano()
	return step
}
