package evidence

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

// responseTime is how long a response may take from a busy node's state to the gate.
const responseTime = 500 * time.Millisecond

// SecondRegistrations excuses the registrations that Java 1.4 adds to a slow one. The SDK sends its first heartbeat 5 s
// after a registration begins. If that call still waits, as at a paused node, another node responds that the instance is
// unknown, and the SDK registers it by itself. That request can undo a change or deregistration that follows the call.
//
// Each excuse lasts until a call of the application that began after the request's end is acknowledged.
func (all Outages) SecondRegistrations(in judge.Instance, requests []gate.Request) (excuses []judge.Excuse) {
	calls := slices.DeleteFunc(slices.Clone(in.Calls), func(c judge.Call) bool { return c.Op == judge.Edit })
	requests = slices.DeleteFunc(slices.Clone(requests), func(r gate.Request) bool { return r.IP != in.IP })
	unavoidable := false // whether the newest heartbeat got a 20404 that no server could avoid
	for _, r := range requests {
		if !r.Register {
			unavoidable = r.Unknown && all.undisturbed(r) && precedesRegistration(r, calls, requests)
		} else if unavoidable && r.Metadata[judge.VersionKey] != "" && !withinItsCall(r, calls) {
			excuses = append(excuses, untilNextCall(r, calls))
		}
	}
	return excuses
}

// undisturbed reports whether the node of a request was neither out nor just back until it responded. A node that was paused
// has to handle the registrations in its sockets before it calls an instance unknown.
func (all Outages) undisturbed(r gate.Request) bool {
	return !slices.ContainsFunc(all.Of(r.Node), func(o judge.Span) bool {
		return !r.Ended.Before(o.From) && !r.At.After(o.To.Add(aftermath))
	})
}

// precedesRegistration reports whether a heartbeat was handled while the application was registering an absent
// instance, and before the gate or the application had seen that succeed.
func precedesRegistration(heartbeat gate.Request, calls []judge.Call, requests []gate.Request) bool {
	registering := false
	acknowledged := false
	var absentSince time.Time
	for _, c := range calls {
		if c.From.After(heartbeat.At) {
			break
		}
		registering = c.Op == judge.Register
		acknowledged = registering && (acknowledged || c.Acked && c.To.Before(heartbeat.At))
		if !registering {
			absentSince = c.From
		}
	}
	handled := heartbeat.At
	if heartbeat.Ended.Sub(handled) > responseTime {
		handled = heartbeat.Ended.Add(-responseTime)
	}
	return registering && !acknowledged && !slices.ContainsFunc(requests, func(r gate.Request) bool {
		return r.Register && r.OK && r.At.After(absentSince) && r.Ended.Before(handled)
	})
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
