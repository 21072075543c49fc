package clock

import "time"

// longestReading is the longest that a look may take. After a pause within it, the two clocks would seem to differ by the pause.
const longestReading = 100 * time.Millisecond

// Steps measures how a wall clock moves against the monotonic one. It is not safe for concurrent use.
type Steps struct {
	looked time.Time
	wall   int64 // at that look, in nanoseconds since 1970
}

// Look reads a wall clock, and returns how far it has been set since the last look. That is negative for a step back,
// and 0 at the first look.
func (s *Steps) Look(wallClock func() time.Time) (step time.Duration) {
	before := time.Now()
	wall := wallClock().UnixNano()
	if time.Since(before) > longestReading {
		return 0
	}
	if !s.looked.IsZero() {
		step = time.Duration(wall-s.wall) - before.Sub(s.looked)
	}
	s.looked = before
	s.wall = wall
	return step
}
