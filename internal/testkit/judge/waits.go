package judge

import "time"

// ResponseTime is how long a list that a node has sent over HTTP may be on its way.
const ResponseTime = 500 * time.Millisecond

// Contradiction finds when a consumer had an instance with another weight than a wait had promised; 0 stands for
// none. The span begins with the wait's success. A consumer holds a list until its next sighting.
func Contradiction(seen []Sighting, ip string, weight float64, promised Span) (held Span, found bool) {
	for i, s := range seen {
		held = Span{From: later(s.From, promised.From), To: Earlier(seen[min(i+1, len(seen)-1)].To, promised.To)}
		if held.From.Before(held.To) && s.Hosts[ip].Weight != weight {
			return held, true
		}
	}
	return Span{}, false
}
