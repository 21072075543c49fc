package reach

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// What a node knows of its consumers is dated by its own wall clock.
const (
	// maxJump is the largest step of that clock that waits pass over. A longer one makes a poller seem to have missed a poll.
	maxJump = 10 * time.Second
	// maxSkew is the largest difference between two members' clocks that they pass over. It is below ComeBack's default.
	maxSkew = time.Minute
)

// lookAtClock returns how much longer the last jump of the wall clock is a cause for doubt. It needs mu.
func (a *absences) lookAtClock() time.Duration {
	if a.steps.Look(a.opts.WallClock).Abs() > maxJump {
		a.settled = time.Now().Add(a.opts.ComeBack)
		a.opts.Memory.DropFuture()
	}
	return max(0, time.Until(a.settled))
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
