package evidence

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

func acked(from, to float64, op judge.Op) judge.Call {
	change := judge.Change{Op: op}
	if op != judge.Deregister {
		change.Metadata = map[string]string{judge.VersionKey: "1"}
	}
	return judge.Call{Change: change, Span: span(from, to), Acked: true}
}

func refused(from, to float64, op judge.Op) judge.Call {
	c := acked(from, to, op)
	c.Acked = false
	return c
}

func posted(from, to float64) gate.Request {
	return gate.Request{At: at(from), Ended: at(to), IP: "a", Register: true, OK: true, Metadata: map[string]string{judge.VersionKey: "1"}}
}

func unknown(s float64, node int) gate.Request {
	return gate.Request{Node: node, At: at(s), Ended: at(s), IP: "a", Unknown: true}
}

func TestSecondRegistrations(t *testing.T) {
	const paused, working = 0, 1
	outages := Outages{{Span: span(2, 3), Node: working}, {Span: span(9, 15.75), Node: paused}}
	slow := acked(10, 16, judge.Register)
	earlier := acked(0, 1, judge.Register)
	heartbeat := unknown(15, working)
	second := posted(15.25, 16.5)
	known := heartbeat
	known.Unknown = false
	elsewhere := heartbeat
	elsewhere.IP = "b"
	waiting := second
	waiting.Ended = time.Time{}
	waiting.OK = false
	lateResponse := heartbeat
	lateResponse.Ended = at(17)
	racingResponse := heartbeat
	racingResponse.Ended = at(16.125)
	acrossThePause := unknown(8.875, paused)
	acrossThePause.Ended = at(15.875)
	failedPost := posted(10, 14.75)
	failedPost.OK = false
	unversioned := second
	unversioned.Metadata = nil
	laterHeartbeat := gate.Request{Node: working, At: at(20), Ended: at(20), IP: "a", OK: true}
	own := posted(10, 16)
	open := []judge.Span{span(15.25, 45.25)}

	type calls = []judge.Call
	type requests = []gate.Request
	for name, c := range map[string]struct {
		calls calls
		wire  requests
		want  []judge.Span
	}{
		"answered after the call":     {calls{slow}, requests{own, heartbeat, second}, open},
		"sent after the call":         {calls{slow}, requests{own, racingResponse, posted(16.25, 16.5)}, []judge.Span{span(16.25, 46.25)}},
		"sent again to another node":  {calls{slow}, requests{heartbeat, posted(15.25, 15.5), posted(15.5, 18)}, []judge.Span{span(15.5, 45.5)}},
		"between two attempts":        {calls{refused(10, 14.75, judge.Register), acked(15.375, 15.5, judge.Register)}, requests{failedPost, heartbeat, second}, open},
		"of an instance that returns": {calls{earlier, acked(2, 3, judge.Deregister), slow}, requests{posted(0, 1), heartbeat, second}, open},
		"within a deregistration":     {calls{slow, acked(16.125, 17, judge.Deregister)}, requests{heartbeat, posted(16.25, 16.5)}, []judge.Span{span(16.25, 46.25)}},
		"ended within a later call":   {calls{slow, acked(16.25, 17, judge.Register)}, requests{heartbeat, second}, open},
		"no call for a long time":     {calls{slow, acked(50, 51, judge.Deregister)}, requests{heartbeat, second}, open},
		"still waiting":               {calls{slow, acked(18, 19, judge.Deregister)}, requests{heartbeat, waiting}, open},

		"answered within the call": {calls{slow}, requests{heartbeat, posted(15.25, 15.5)}, nil},
		"without a version":        {calls{slow}, requests{heartbeat, unversioned}, nil},
		"after a normal heartbeat": {calls{slow}, requests{known, second}, nil},
		"after the next heartbeat": {calls{slow}, requests{heartbeat, laterHeartbeat, posted(21, 22)}, nil},
		"after that of another":    {calls{slow}, requests{elsewhere, second}, nil},

		"unknown at the paused node":       {calls{slow}, requests{unknown(15, paused), second}, nil},
		"unknown at the resumed node":      {calls{slow}, requests{unknown(15.875, paused), posted(15.875, 16.5)}, nil},
		"unknown, sent before the pause":   {calls{acked(3, 16, judge.Register)}, requests{acrossThePause, posted(15.875, 16.5)}, nil},
		"unknown after an unrecorded call": {calls{earlier}, requests{heartbeat, second}, nil},
		"unknown after the acceptance":     {calls{slow}, requests{posted(10, 11), heartbeat, second}, nil},
		"unknown in a late response":       {calls{slow}, requests{own, lateResponse, posted(17.25, 17.5)}, nil},
		"unknown during an update":         {calls{earlier, slow}, requests{posted(0, 1), heartbeat, second}, nil},
		"unknown during an edit":           {calls{earlier, acked(10, 16, judge.Edit)}, requests{posted(0, 1), heartbeat, second}, nil},
		"unknown in a deregistration":      {calls{earlier, acked(10, 16, judge.Deregister)}, requests{posted(0, 1), heartbeat, second}, nil},
		"unknown again, after the call":    {calls{slow}, requests{own, heartbeat, unknown(20, working), posted(20.25, 20.5)}, nil},

		"until an acknowledged call that began after its end": {
			calls{slow, acked(16.25, 16.75, judge.Deregister), acked(17, 17.25, judge.Edit), refused(17.5, 17.75, judge.Deregister), acked(18, 19, judge.Deregister)},
			requests{heartbeat, second}, []judge.Span{span(15.25, 19)}},
		"the application repeats its call": {
			calls{slow, acked(16.625, 17, judge.Register)},
			requests{heartbeat, second, posted(16.75, 16.875)}, []judge.Span{span(15.25, 17)}},
	} {
		var want []judge.Excuse
		for _, s := range c.want {
			want = append(want, judge.Excuse{Span: s, Reason: judge.LateRedo, Version: "1"})
		}
		got := outages.SecondRegistrations(judge.Instance{IP: "a", Calls: c.calls}, c.wire)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
