package evidence

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// SecondRegistrations excuses the registrations that Java 1.4 adds to a slow one. The SDK sends its first heartbeat 5 s
// after a registration begins. If that call still waits, as at a paused node, another node responds that the instance is
// unknown, and the SDK registers it by itself. That request can undo a change or deregistration that follows the call.
//
// Each excuse lasts until a call of the application that began after the request's end is acknowledged.
func (all Outages) SecondRegistrations(in judge.Instance, requests []gate.Request) (excuses []judge.Excuse) {
	calls := slices.DeleteFunc(slices.Clone(in.Calls), func(c judge.Call) bool { return c.Op == judge.Edit })
	unavoidable := false // the newest response that the instance is unknown
	for _, r := range requests {
		switch {
		case r.IP != in.IP:
		case r.Unknown:
			unavoidable = all.precedesRegistration(r, calls)
		case r.Register && unavoidable && !withinItsCall(r, calls):
			excuses = append(excuses, untilNextCall(r, calls))
		}
	}
	return excuses
}

// precedesRegistration reports whether a heartbeat went to a working node while the application was registering an absent
// instance. A node that was paused does not count: it has to handle the registrations in its sockets first.
func (all Outages) precedesRegistration(heartbeat gate.Request, calls []judge.Call) bool {
	if slices.ContainsFunc(all.Of(heartbeat.Node), func(o judge.Span) bool { return o.Contains(heartbeat.At) }) {
		return false
	}
	registering := false
	registered := false
	for _, c := range calls {
		if c.From.After(heartbeat.At) {
			break
		}
		registering = c.Op == judge.Register
		acknowledged := c.Acked && c.To.Before(heartbeat.At)
		registered = registering && (registered || acknowledged)
	}
	return registering && !registered
}

// withinItsCall reports whether a registration began and ended during a call of the same version. It can then undo nothing.
func withinItsCall(r gate.Request, calls []judge.Call) bool {
	return slices.ContainsFunc(calls, func(c judge.Call) bool {
		return c.Metadata[judge.VersionKey] == r.Metadata[judge.VersionKey] && c.Contains(r.At) && c.Contains(r.Ended)
	})
}

func untilNextCall(r gate.Request, calls []judge.Call) judge.Excuse {
	span := judge.Span{From: r.At, To: r.At.Add(lateRedoLimit)}
	next := slices.IndexFunc(calls, func(c judge.Call) bool { return c.Acked && c.From.After(r.Ended) })
	if next >= 0 && !r.Ended.IsZero() {
		span.To = judge.Earlier(span.To, calls[next].To)
	}
	return judge.Excuse{Span: span, Reason: judge.LateRedo, Version: r.Metadata[judge.VersionKey]}
}
