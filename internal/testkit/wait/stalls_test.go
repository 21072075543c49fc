package wait

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestStalls_CountOnlyInsideTheIntervalAndUpToACap(t *testing.T) {
	const ms = time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		at := func(d time.Duration) time.Time { return start.Add(d * ms) }
		s := &Stalls{t: t, past: &[]stall{{at(1000), at(1100)}, {at(10_000), at(14_000)}}, due: at(59_900)}
		time.Sleep(time.Minute)
		for name, test := range map[string]struct{ from, to, promised, want time.Duration }{
			"before a stall":     {0, 900, 1000, 1000},
			"between two":        {2000, 9000, 1000, 1000},
			"around one":         {500, 1500, 1000, 1500},
			"its last part":      {1080, 2000, 1000, 1100},
			"at most doubled":    {9000, 15_000, 1000, 2000},
			"at most 5 s more":   {9000, 15_000, 30_000, 35_000},
			"one that continues": {59_000, 60_000, 1000, 1500},
		} {
			if got := s.limit(at(test.from), at(test.to), test.promised*ms); got != test.want*ms {
				t.Errorf("%s: %v, want %v", name, got, test.want*ms)
			}
		}
		if !s.Exceeds(at(2000), 1100*ms, time.Second) || s.Exceeds(at(500), 1100*ms, time.Second) {
			t.Error("Exceeds must allow for the stalls of its own interval, and no others")
		}
		if got := s.Limit(time.Second); got != 1500*ms {
			t.Errorf("a wait that goes on: %v", got)
		}
	})
}
