// Package evidence derives from a client's own connections when it could be served, and which wrong
// lists no server could have prevented. It is pure.
package evidence

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const (
	// aftermath is how long after an outage a client may still be leaving the node because of it.
	aftermath = 5 * time.Second
	// commitTime is how long a registration may take from the wire to the registry.
	commitTime = 3 * time.Second
	// concurrent is the distance below which two requests on a connection have no order.
	concurrent = 20 * time.Millisecond
	// lateRedoLimit bounds the excuse for an outdated call.
	lateRedoLimit = 30 * time.Second
)

// Outage is a span in which the test kept a node from serving. With gate.Any it is all nodes.
type Outage struct {
	judge.Span
	Node int
	// Restart is set when the node's process ended. A link that opens later is to the new process.
	Restart bool
}

// Outages are those of one run.
type Outages []Outage

// Of returns the outages of a node, or with gate.Any those of the whole cluster.
func (all Outages) Of(node int) (spans []judge.Span) {
	for _, o := range all {
		if o.Node == node || o.Node == gate.Any {
			spans = append(spans, o.Span)
		}
	}
	return spans
}

// Served returns the spans in which a client had subscribed on an open connection to a working node.
func (all Outages) Served(links []gate.Link) (served []judge.Span) {
	for _, l := range links {
		if l.Subscribed.IsZero() {
			continue
		}
		span := judge.Span{From: l.Subscribed, To: judge.Never}
		if l.EndedBy != "" {
			span.To = l.Ended
		}
		served = append(served, judge.Without([]judge.Span{span}, all.Of(l.Node)...)...)
	}
	return served
}

// Gaps excuses the absence of an instance after the connection that carried it was cut, or was closed by
// the client while its node was working. A gap lasts until the SDK sends the instance again, and
// redoLimit at most. A connection that a server ended, or that ended in an outage, excuses nothing.
func (all Outages) Gaps(ip string, links []gate.Link, redoLimit time.Duration) (gaps []judge.Excuse) {
	for _, l := range links {
		reason := judge.Cut
		if l.EndedBy == gate.Client && !all.explain(l) {
			reason = judge.SelfClosed
		} else if l.EndedBy != gate.Test {
			continue
		}
		carried := sent(ip, l)
		if len(carried) == 0 || !carried[len(carried)-1].Register {
			continue
		}
		gaps = append(gaps, oldClaims(carried[len(carried)-1], l, links, reason)...)
		end := judge.Earlier(l.Ended.Add(redoLimit), all.committedAfter(l.Ended, sent(ip, links...), links))
		gaps = append(gaps, judge.Excuse{Span: judge.Span{From: l.Ended, To: end}, Reason: reason})
	}
	return gaps
}

// oldClaims excuses the older registrations that the end of a link uncovers: the claims which the client
// left on other links, if it sent the newest so recently that they may not have ended yet.
func oldClaims(newest request, ended gate.Link, links []gate.Link, reason judge.Reason) (excuses []judge.Excuse) {
	span := judge.Span{From: ended.Ended, To: newest.At.Add(judge.OldClaimLimit)}
	for _, l := range links {
		old := slices.DeleteFunc(sent(newest.IP, l), func(s request) bool { return !s.Register })
		if len(old) == 0 || !l.Opened.Before(ended.Opened) || span.To.Before(span.From) {
			continue
		}
		if version := old[len(old)-1].Metadata[judge.VersionKey]; version != newest.Metadata[judge.VersionKey] {
			excuses = append(excuses, judge.Excuse{Span: span, Reason: reason, Version: version})
		}
	}
	return excuses
}

// explain reports whether an outage of its node is the reason why a link ended.
func (all Outages) explain(l gate.Link) bool {
	return slices.ContainsFunc(all, func(o Outage) bool {
		affected := l.Opened.Before(o.To)
		if o.Restart {
			affected = l.Opened.Before(o.From)
		}
		return (o.Node == l.Node || o.Node == gate.Any) && affected && judge.Span{From: o.From, To: o.To.Add(aftermath)}.Contains(l.Ended)
	})
}

// committedAfter returns when the first of the requests that were delivered after t must have taken effect.
func (all Outages) committedAfter(t time.Time, requests []request, links []gate.Link) time.Time {
	end := judge.Never
	for _, s := range requests {
		if s.At.After(t) && all.delivered(s, links) {
			end = judge.Earlier(end, s.At.Add(commitTime))
		}
	}
	return end
}

// delivered reports whether a request had the time to commit before its link ended or its node failed.
func (all Outages) delivered(s request, links []gate.Link) bool {
	l, done := links[s.link], s.At.Add(commitTime)
	return (l.EndedBy == "" || l.Ended.After(done)) && !slices.ContainsFunc(all.Of(l.Node), func(o judge.Span) bool {
		return o.From.Before(done) && o.To.After(s.At)
	})
}

// LateRedos excuses the registrations that an SDK repeated although the application had already
// replaced or withdrawn them, and the deregistrations that it repeated after a new registration. Both have the
// version of an earlier call. Each excuse lasts until a later request of the application is acknowledged, and that of a
// deregistration only until the SDK's next registration must have taken effect.
//
// An instance counts as withdrawn from the first request of a deregistration, even of one that fails: that request may
// have ended the instance and its edit. The Go SDK registers again if it reconnects before the call has returned.
func (all Outages) LateRedos(in judge.Instance, links []gate.Link) (excuses []judge.Excuse) {
	calls := slices.DeleteFunc(slices.Clone(in.Calls), func(c judge.Call) bool { return c.Op == judge.Edit || c.Op == judge.Die })
	wire := sent(in.IP, links...)
	for i, c := range calls {
		times := requestTimes(wire, c)
		if len(times) == 0 || !c.Acked && c.Op != judge.Deregister {
			continue
		}
		own := times[len(times)-1]
		since := own
		if c.Op == judge.Deregister {
			since = times[0]
		}
		repeats := slices.DeleteFunc(slices.Clone(wire), func(s request) bool { return !s.Register || !s.At.After(own) })
		next := slices.IndexFunc(calls[i+1:], func(c judge.Call) bool { return c.Acked })
		for _, s := range wire {
			version := s.Metadata[judge.VersionKey]
			outdated := (s.Register || c.Op == judge.Register) && version != "" && version != c.Metadata[judge.VersionKey] &&
				slices.ContainsFunc(calls[:i], func(old judge.Call) bool { return old.Metadata[judge.VersionKey] == version })
			span := judge.Span{From: s.At, To: s.At.Add(lateRedoLimit)}
			if outdated && !s.Register {
				version = "" // the instance may be absent
				span.To = judge.Earlier(span.To, all.committedAfter(s.At, repeats, links))
			}
			if next >= 0 {
				span.To = judge.Earlier(span.To, calls[i+1+next].To)
			}
			if c.Acked && !s.At.After(own.Add(-concurrent)) { // the call's last request has undone it
				span.To = judge.Earlier(span.To, c.To)
			}
			// What was sent before the previous call returned is that call, or older.
			if outdated && s.At.After(calls[i-1].To) && s.At.After(since.Add(-concurrent)) && span.From.Before(span.To) {
				excuses = append(excuses, judge.Excuse{Span: span, Reason: judge.LateRedo, Version: version})
			}
		}
	}
	return excuses
}

// requestTimes returns when a call's request was on the wire, earliest first.
func requestTimes(wire []request, c judge.Call) (times []time.Time) {
	for _, s := range wire {
		same := s.Register == (c.Op == judge.Register) && (!s.Register || s.Metadata[judge.VersionKey] == c.Metadata[judge.VersionKey])
		if same && c.Contains(s.At) {
			times = append(times, s.At)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	return times
}

// request is what was sent, with the index of its link.
type request struct {
	gate.Sent
	link int
}

func sent(ip string, links ...gate.Link) (all []request) {
	for i, l := range links {
		for _, s := range l.Sent {
			if s.IP == ip {
				all = append(all, request{s, i})
			}
		}
	}
	return all
}
