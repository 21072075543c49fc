package judge

import "time"

// ResponseTime is how long a list that a node has sent over HTTP may be on its way.
const ResponseTime = 500 * time.Millisecond

// Awaited checks that a consumer did not have an instance in a span that begins with a successful wait for its removal.
// A consumer holds a list until its next sighting. polls says that it acknowledges nothing.
func (r *Report) Awaited(in Instance, c Consumer, out Span, polls bool) {
	if polls {
		out.From = out.From.Add(ResponseTime)
	}
	seen := c.Lists[in.Service]
	for i, s := range seen {
		held := Span{From: later(s.From, out.From), To: Earlier(seen[min(i+1, len(seen)-1)].To, out.To)}
		if held.From.Before(held.To) {
			r.Check(Awaited, s.held(in.IP) == nil, "%s had %s of %s from %s to %s, although a wait had succeeded", c.Name, in.IP, in.Service, Clock(held.From), Clock(held.To))
		}
	}
}
