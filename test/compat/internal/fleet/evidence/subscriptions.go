package evidence

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// callTimeout is a little less than the 3 s after which SDKs cancel a call.
const callTimeout = 2500 * time.Millisecond

// TimedOut returns, by service, the spans in which a client was not subscribed because it cancelled
// the call while the node was out. A span lasts until the SDK subscribes again, and redoLimit at most.
func (all Outages) TimedOut(links []gate.Link, redoLimit time.Duration) map[string][]judge.Span {
	spans := map[string][]judge.Span{}
	for _, l := range links {
		for _, s := range l.Subscriptions {
			if slices.ContainsFunc(all.Of(l.Node), func(o judge.Span) bool { return o.Contains(s.At) && o.Contains(s.At.Add(callTimeout)) }) {
				end := judge.Earlier(s.At.Add(redoLimit), nextSubscription(links, s))
				spans[s.Service] = append(spans[s.Service], judge.Span{From: s.At, To: end})
			}
		}
	}
	return spans
}

func nextSubscription(links []gate.Link, after gate.Subscription) time.Time {
	next := judge.Never
	for _, l := range links {
		for _, s := range l.Subscriptions {
			if s.Service == after.Service && s.At.After(after.At) {
				next = judge.Earlier(next, s.At)
			}
		}
	}
	return next
}
