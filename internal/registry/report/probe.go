package report

import "time"

// ProbeTimes are how long the probes of one cluster took under the present leader. The zero
// value stands for no probe.
type ProbeTimes struct {
	Best, Worst time.Duration
	// Usual is a moving average in which the newest probe counts a quarter.
	Usual time.Duration
}

// With returns the times after one more probe.
func (p ProbeTimes) With(took time.Duration) ProbeTimes {
	if p == (ProbeTimes{}) {
		return ProbeTimes{Best: took, Worst: took, Usual: took}
	}
	return ProbeTimes{Best: min(p.Best, took), Worst: max(p.Worst, took), Usual: p.Usual + (took-p.Usual)/4}
}
