package transport

import (
	"testing"
	"time"
)

func TestPace_AStormStartsSlowlyAndFollowsTheDelay(t *testing.T) {
	const ms = time.Millisecond
	p, now := pace{shortest: ms}, time.Unix(1000, 0)
	for _, step := range []struct {
		what               string
		lasts              time.Duration
		waiting            int
		delay, wantFinally time.Duration
	}{
		{"a few clients", time.Second, stormSize - 1, 0, ms},
		{"the start of a storm", 10 * ms, 5000, 0, 8 * ms},
		{"a calm second", time.Second, 5000, ms, 4 * ms},
		{"another, while most have been turned away", 900 * ms, 1, ms, 2140 * time.Microsecond},
		{"many calm seconds", 10 * time.Second, 5000, 0, ms},
		{"calls that wait for more than two gaps", 3 * time.Second, 5000, 10 * ms, 5 * ms},
		{"a quick call, which finds the pace slowed", 10 * ms, 5000, 0, 5 * ms},
		{"more calm seconds", 10 * time.Second, 5000, 0, ms},
		{"two slow seconds", 2 * time.Second, 5000, 30 * ms, 15 * ms},
		{"one quick call after them", 10 * ms, 5000, 0, 4 * ms},
		{"a lasting overload", time.Minute, 5000, time.Second, longestGap},
		{"two calm seconds after that", 2 * time.Second, 5000, ms, longestGap / 2},
		{"two idle seconds so soon", 2 * time.Second, 5000, 0, longestGap / 4},
		{"seconds at that pace", 2 * time.Second, 5000, 10 * ms, 5 * ms},
		{"an idle second of a rested node", time.Second, 5000, 0, 5 * ms / 4},
		{"the end of the storm", 2 * time.Second, 1, 0, ms},
	} {
		var gap time.Duration
		for range step.lasts / (10 * ms) {
			now = now.Add(10 * ms)
			gap = p.gap(now, step.waiting, step.delay)
		}
		if (gap - step.wantFinally).Abs() > step.wantFinally/50 {
			t.Errorf("after %s the gap is %s, want %s", step.what, gap, step.wantFinally)
		}
	}
}
