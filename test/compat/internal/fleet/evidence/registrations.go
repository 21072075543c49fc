package evidence

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const (
	// firstHeartbeat is how long after the start of a registration Java 1.4 sends a heartbeat, whether or not that call has returned.
	firstHeartbeat = 5 * time.Second
	// reactionTime is how long it may take to register after a node has called that heartbeat's instance unknown.
	reactionTime = time.Second
)

// SecondRegistrations excuses the registrations that Java 1.4 added to a slow one. If a call waits for a paused node
// until the first heartbeat, another node rightly calls the instance unknown, and the SDK registers it by itself. That
// request can take effect after the call has returned, and so undo the next edit, registration or deregistration.
//
// Each excuse lasts until a call of the application that began after the request's end is acknowledged. A quick call
// excuses nothing: its heartbeats come after the acknowledgement, when no node may call the instance unknown.
func SecondRegistrations(in judge.Instance, wire []gate.Registration) (excuses []judge.Excuse) {
	for _, r := range wire {
		if r.IP != in.IP || !outlivesSlowCall(r, in.Calls) {
			continue
		}
		span := judge.Span{From: r.At, To: r.At.Add(lateRedoLimit)}
		next := slices.IndexFunc(in.Calls, func(c judge.Call) bool {
			return c.Acked && c.Op != judge.Edit && !r.Ended.IsZero() && c.From.After(r.Ended)
		})
		if next >= 0 {
			span.To = judge.Earlier(span.To, in.Calls[next].To)
		}
		excuses = append(excuses, judge.Excuse{Span: span, Reason: judge.LateRedo, Version: r.Metadata[judge.VersionKey]})
	}
	return excuses
}

// outlivesSlowCall reports whether a request may follow from the first heartbeat of a slow call, and was not over within a call of its version.
func outlivesSlowCall(r gate.Registration, calls []judge.Call) bool {
	follows := false
	for _, c := range calls {
		if c.Op != judge.Register || c.Metadata[judge.VersionKey] != r.Metadata[judge.VersionKey] {
			continue
		}
		if c.Contains(r.At) && c.Contains(r.Ended) {
			return false
		}
		heartbeat := c.From.Add(firstHeartbeat)
		reaction := judge.Span{From: heartbeat, To: c.To.Add(reactionTime)}
		if c.Contains(heartbeat) && reaction.Contains(r.At) {
			follows = true
		}
	}
	return follows
}
