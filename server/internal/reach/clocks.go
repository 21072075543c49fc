package reach

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// maxSkew is the largest jump of a node's clock, and the largest difference between two, that waits pass over.
// What a node knows of its consumers is dated by its own wall clock.
const maxSkew = 2 * time.Minute

// clockWatch notices jumps of the wall clock against the monotonic one. The lock of its absences guards it.
type clockWatch struct {
	looked, jumped time.Time
	wall           int64 // at the last look, in nanoseconds since 1970
}

// look reports whether the clock has jumped since the last look.
func (w *clockWatch) look(now time.Time, wall int64) bool {
	step := time.Duration(wall-w.wall) - now.Sub(w.looked)
	jumped := !w.looked.IsZero() && step.Abs() > maxSkew
	if jumped {
		w.jumped = now
	}
	w.looked = now
	w.wall = wall
	return jumped
}

// doubtFor is how much longer the node's consumers may need to be seen again after the last jump.
func (w *clockWatch) doubtFor(comeBack time.Duration) time.Duration {
	if w.jumped.IsZero() {
		return 0
	}
	return max(0, comeBack-w.looked.Sub(w.jumped))
}

// clockDoubts says why the dates in the responses prove nothing. Between members whose clocks differ, a consumer that has
// just left would seem to have been gone for hours. That does not matter if every consumer has the change.
func clockDoubts(responses map[string]response) (doubts []string) {
	var ahead, behind string
	listed := false
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		r := responses[id]
		if r.AfterJump > 0 {
			doubts = append(doubts, fmt.Sprintf("the clock of %s has jumped, and its consumers may need another %v to come back", id, seconds(r.AfterJump)))
		}
		listed = listed || len(r.Consumers) > 0 || len(r.Closed) > 0
		if r.Clock == 0 {
			continue
		}
		if ahead == "" || r.Clock > responses[ahead].Clock {
			ahead = id
		}
		if behind == "" || r.Clock < responses[behind].Clock {
			behind = id
		}
	}
	skew := time.Duration(responses[ahead].Clock - responses[behind].Clock)
	if listed && skew > maxSkew {
		doubts = append(doubts, fmt.Sprintf("the clock of %s is %v ahead of that of %s, so their consumers cannot be compared; correct it",
			ahead, skew.Round(time.Second), behind))
	}
	return doubts
}
