package schedule

import "time"

// Pace says when changes may go out: the first after a quiet time at once, and while more
// than one comes in a window they are gathered for longer and longer, from min to max.
// Changes that follow the deliveries of those before, one by one, are kept short. The zero
// value but for Min and Max is after a quiet time. It is not safe for concurrent use.
type Pace struct {
	Min, Max time.Duration
	window   time.Duration
	least    time.Duration // overrides a shorter window
	last     time.Time
}

// Due is when a change that is there now may go out.
func (p *Pace) Due(now time.Time) time.Time {
	if next := p.last.Add(max(p.window, p.least)); next.After(now) {
		return next
	}
	return now
}

// Sent notes that some changes went out now.
func (p *Pace) Sent(now time.Time, changes int) {
	switch {
	case now.Sub(p.last) > 2*p.window:
		p.window = p.Min
	case changes > 1:
		p.window = min(2*p.window, p.Max)
	default:
		p.window = max(p.window/2, p.Min)
	}
	p.last = now
}
