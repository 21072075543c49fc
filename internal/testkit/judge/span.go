package judge

import "time"

// Never is the end of a span that is still open.
var Never = time.Date(9000, 1, 1, 0, 0, 0, 0, time.UTC)

// Span is a closed interval of time.
type Span struct{ From, To time.Time }

// Contains reports whether t is within the span.
func (s Span) Contains(t time.Time) bool { return !t.Before(s.From) && !t.After(s.To) }

// Without returns the parts of spans that no hole covers.
func Without(spans []Span, holes ...Span) []Span {
	for _, hole := range holes {
		var rest []Span
		for _, s := range spans {
			if s.From.Before(hole.From) {
				rest = append(rest, Span{s.From, Earlier(s.To, hole.From)})
			}
			if s.To.After(hole.To) {
				rest = append(rest, Span{later(s.From, hole.To), s.To})
			}
		}
		spans = rest
	}
	return spans
}

// Earlier returns the earlier of two times.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
