package main

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/evidence"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

func TestSelfCloses_ExplainOnlyAShortAbsenceAfterTheClientsOwnClose(t *testing.T) {
	at := func(s int64) time.Time { return time.Unix(s, 0) }
	span := func(from, to int64) judge.Span { return judge.Span{From: at(from), To: at(to)} }
	link := func(ip string, node int, by gate.Side) []gate.Link {
		return []gate.Link{{Node: node, Opened: at(1), Ended: at(10), EndedBy: by, Sent: []gate.Sent{{At: at(2), Register: true, IP: ip}}}}
	}
	s := findSelfCloses(evidence.Outages{{Span: span(9, 20), Node: 1, Restart: true}}, map[string][]gate.Link{
		"a": link("own", 0, gate.Client), "b": link("own too", 0, gate.Client), "c": link("server", 0, gate.Server), "d": link("outage", 1, gate.Client)})
	for _, c := range []struct {
		ip      string
		absence judge.Span
		want    bool
	}{{"own", span(10, 13), true}, {"own", span(9, 13), false}, {"own", span(10, 19), false}, {"server", span(10, 13), false}, {"outage", span(10, 13), false}} {
		if got := s.explains(c.ip, c.absence); got != c.want {
			t.Errorf("%s absent from %d to %d: explained is %t", c.ip, c.absence.From.Unix(), c.absence.To.Unix(), got)
		}
	}
	if s.excessive() {
		t.Error("one provider is excessive")
	}
	if s.explains("own too", span(10, 13)); !s.excessive() {
		t.Error("two providers of four are not excessive")
	}
}
