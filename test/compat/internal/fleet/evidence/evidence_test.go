package evidence

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

func at(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }

func span(from, to float64) judge.Span { return judge.Span{From: at(from), To: at(to)} }

func register(s float64, version string) gate.Sent {
	return gate.Sent{At: at(s), Register: true, IP: "a", Metadata: map[string]string{judge.VersionKey: version}}
}

func deregister(s float64) gate.Sent { return gate.Sent{At: at(s), IP: "a"} }

func TestGaps(t *testing.T) {
	ended := func(by gate.Side, sent ...gate.Sent) gate.Link {
		return gate.Link{Opened: at(0), Ended: at(10), EndedBy: by, Sent: sent}
	}
	first, again := register(1, "1"), gate.Link{Node: 1, Opened: at(11), Sent: []gate.Sent{register(12, "1")}}
	gap := func(r judge.Reason, to float64) []judge.Excuse {
		return []judge.Excuse{{Span: span(10, to), Reason: r}}
	}
	for name, c := range map[string]struct {
		links   []gate.Link
		outages Outages
		want    []judge.Excuse
	}{
		"cut, until it is sent again":  {[]gate.Link{ended(gate.Test, first), again}, nil, gap(judge.Cut, 15)},
		"closed and never sent again":  {[]gate.Link{ended(gate.Client, first)}, nil, gap(judge.SelfClosed, 35)},
		"sent again to a stuck node":   {[]gate.Link{ended(gate.Test, first), again}, Outages{{Span: span(11, 20), Node: 1}}, gap(judge.Cut, 35)},
		"another node's outage":        {[]gate.Link{ended(gate.Client, first), again}, Outages{{Span: span(5, 11), Node: 2}}, gap(judge.SelfClosed, 15)},
		"the server ended it":          {[]gate.Link{ended(gate.Server, first), again}, nil, nil},
		"its node's outage":            {[]gate.Link{ended(gate.Client, first), again}, Outages{{Span: span(5, 11), Node: 0}}, nil},
		"just after a general outage":  {[]gate.Link{ended(gate.Client, first), again}, Outages{{Span: span(2, 8), Node: gate.Any}}, nil},
		"opened during a pause":        {[]gate.Link{ended(gate.Client, first), again}, Outages{{Span: span(-1, 9)}}, nil},
		"opened to the restarted node": {[]gate.Link{ended(gate.Client, first), again}, Outages{{Span: span(-1, 9), Restart: true}}, gap(judge.SelfClosed, 15)},
		"the link did not carry it":    {[]gate.Link{ended(gate.Client), again}, nil, nil},
		"it was deregistered":          {[]gate.Link{ended(gate.Client, first, deregister(2))}, nil, nil},
	} {
		if got := c.outages.Gaps("a", c.links, 25*time.Second); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestGaps_AnOldClaimMayShowBriefly(t *testing.T) {
	lost := gate.Link{Opened: at(0), Ended: at(5), EndedBy: gate.Server, Sent: []gate.Sent{register(1, "1")}}
	gap := judge.Excuse{Span: span(10, 35), Reason: judge.SelfClosed}
	for sentAt, want := range map[float64][]judge.Excuse{6: {gap}, 9: {{Span: span(10, 12), Reason: judge.SelfClosed, Version: "1"}, gap}} {
		closed := gate.Link{Opened: at(5), Ended: at(10), EndedBy: gate.Client, Sent: []gate.Sent{register(sentAt, "2")}}
		if got := Outages(nil).Gaps("a", []gate.Link{lost, closed}, 25*time.Second); !slices.Equal(got, want) {
			t.Errorf("replaced at %g: got %v, want %v", sentAt, got, want)
		}
	}
}

func TestLateRedos(t *testing.T) {
	call := func(s float64, op judge.Op, version string) judge.Call {
		c := judge.Call{Change: judge.Change{Op: op}, Span: span(s, s+1), Acked: true}
		if version != "" {
			c.Metadata = map[string]string{judge.VersionKey: version}
		}
		return c
	}
	gone := []judge.Call{call(0, judge.Register, "1"), call(10, judge.Deregister, ""), call(12, judge.Deregister, "")}
	failed := slices.Clone(gone)
	failed[1].Acked = false
	updated := []judge.Call{gone[0], call(10, judge.Register, "2")}
	back := []judge.Call{gone[0], gone[1], call(12, judge.Register, "2")}
	redo := func(s float64, version string) gate.Sent { // of a deregistration, which has the registration's metadata
		r := register(s, version)
		r.Register = false
		return r
	}
	late := func(from, to float64) []judge.Excuse {
		return []judge.Excuse{{Span: span(from, to), Reason: judge.LateRedo, Version: "1"}}
	}
	for name, c := range map[string]struct {
		calls []judge.Call
		sent  []gate.Sent
		want  []judge.Excuse
	}{
		"after a deregistration":          {gone, []gate.Sent{deregister(10.5), register(10.75, "1"), deregister(12.5)}, late(10.75, 13)},
		"before a deregistration":         {gone, []gate.Sent{register(10.25, "1"), deregister(10.5), deregister(12.5)}, nil},
		"after new values":                {updated, []gate.Sent{register(10.5, "2"), register(11.5, "1")}, late(11.5, 41.5)},
		"the previous call, just before":  {[]judge.Call{gone[0], call(1, judge.Register, "2")}, []gate.Sent{register(0.995, "1"), register(1.005, "2")}, nil},
		"between a call's two requests":   {gone, []gate.Sent{deregister(10.25), register(10.5, "1"), deregister(10.75), deregister(12.5)}, late(10.5, 11)},
		"beside a call's second request":  {gone, []gate.Sent{deregister(10.25), register(10.7421875, "1"), deregister(10.75), deregister(12.5)}, late(10.7421875, 13)},
		"between two registrations":       {updated, []gate.Sent{register(10.25, "2"), register(10.5, "1"), register(10.75, "2")}, nil},
		"after a call that then failed":   {failed, []gate.Sent{deregister(10.25), register(10.5, "1"), deregister(12.5)}, late(10.5, 13)},
		"within a call that then failed":  {failed, []gate.Sent{deregister(10.25), register(10.5, "1"), deregister(10.75), deregister(12.5)}, late(10.5, 13)},
		"before a call that then failed":  {failed, []gate.Sent{register(10.25, "1"), deregister(10.5), deregister(12.5)}, nil},
		"during a call that was not sent": {failed, []gate.Sent{register(10.5, "1"), deregister(12.5)}, nil},
		"a deregistration, too late": {back, []gate.Sent{deregister(10.5), register(12.5, "2"), redo(13.5, "1")},
			[]judge.Excuse{{Span: span(13.5, 43.5), Reason: judge.LateRedo}}},
		"a deregistration, until the SDK registers again": {back, []gate.Sent{deregister(10.5), register(12.5, "2"), redo(13.5, "1"), register(16.5, "2")},
			[]judge.Excuse{{Span: span(13.5, 19.5), Reason: judge.LateRedo}}},
		"a deregistration, beside the registration": {back, []gate.Sent{deregister(10.5), redo(12.4921875, "1"), register(12.5, "2")},
			[]judge.Excuse{{Span: span(12.4921875, 42.4921875), Reason: judge.LateRedo}}},
		"a deregistration, in time":             {back, []gate.Sent{deregister(10.5), redo(12.25, "1"), register(12.5, "2")}, nil},
		"a deregistration, twice":               {gone, []gate.Sent{deregister(10.5), redo(11.5, "1"), deregister(12.5)}, nil},
		"the application's next deregistration": {append(back, call(20, judge.Deregister, "")), []gate.Sent{deregister(10.5), register(12.5, "2"), deregister(20.5)}, nil},
		"a repeat of the newest":                {updated, []gate.Sent{register(10.5, "2"), register(20, "2")}, nil},
	} {
		links := []gate.Link{{Sent: append([]gate.Sent{register(0.5, "1")}, c.sent...)}}
		if got := Outages(nil).LateRedos(judge.Instance{IP: "a", Calls: c.calls}, links); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestServed(t *testing.T) {
	links := []gate.Link{{Subscribed: at(1), Ended: at(10), EndedBy: gate.Server}, {Node: 2, Opened: at(10)}, {Node: 1, Subscribed: at(13)}}
	got := Outages{{Span: span(8, 15), Node: 0}, {Span: span(20, 30), Node: gate.Any}}.Served(links)
	if want := []judge.Span{span(1, 8), span(13, 20), {From: at(30), To: judge.Never}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTimedOut_OnlyACallThatAnOutageOutlasted(t *testing.T) {
	sent := func(second float64, service string) gate.Subscription {
		return gate.Subscription{At: at(second), Service: service}
	}
	links := []gate.Link{{Subscriptions: []gate.Subscription{
		sent(9, "before"), sent(10.5, "lost"), sent(11, "never again"), sent(14, "held"), sent(40, "lost"),
	}}}
	got := Outages{{Span: span(10, 15), Node: 0}}.TimedOut(links, time.Minute)
	if len(got) != 2 || !slices.Equal(got["lost"], []judge.Span{span(10.5, 40)}) || !slices.Equal(got["never again"], []judge.Span{span(11, 71)}) {
		t.Errorf("got %v", got)
	}
}

func TestRewinds(t *testing.T) {
	got := Rewinds(`1970-01-01_00:16:41.000+0000 [main] WARN com.alibaba.nacos.client.naming - something else
1970-01-01_01:16:42.500+0100 [receiver] WARN com.alibaba.nacos.client.naming - out of date data received, old-t: 2, new-t: 1
`)
	if len(got) != 1 || !got[0].Equal(at(2.5)) {
		t.Errorf("got %v, want %v", got, at(2.5))
	}
}
