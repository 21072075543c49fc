package evidence

import (
	"slices"
	"testing"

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

func posted(from, to float64) gate.Registration {
	return gate.Registration{Sent: register(from, "1"), Ended: at(to)}
}

func TestSecondRegistrations(t *testing.T) {
	slow := acked(0, 6, judge.Register)
	second := posted(5.25, 6.5)
	elsewhere := second
	elsewhere.IP = "b"
	for name, c := range map[string]struct {
		calls []judge.Call
		added []gate.Registration
		want  []judge.Span
	}{
		"only the application's request": {calls: []judge.Call{slow}},
		"answered after the call":        {[]judge.Call{slow}, []gate.Registration{second}, []judge.Span{span(5.25, 35.25)}},
		"sent after the call":            {[]judge.Call{slow}, []gate.Registration{posted(6.25, 6.5)}, []judge.Span{span(6.25, 36.25)}},
		"answered within the call":       {[]judge.Call{slow}, []gate.Registration{posted(5.25, 5.5)}, nil},
		"sent long after the call":       {[]judge.Call{slow}, []gate.Registration{posted(7.25, 7.5)}, nil},
		"after a quick call":             {[]judge.Call{acked(0, 4.75, judge.Register)}, []gate.Registration{second}, nil},
		"of another instance":            {[]judge.Call{slow}, []gate.Registration{elsewhere}, nil},
		"of another version":             {[]judge.Call{slow}, []gate.Registration{{Sent: register(5.25, "2"), Ended: at(6.5)}}, nil},
		"until a call that began after its end": {
			[]judge.Call{slow, acked(6.125, 6.25, judge.Deregister), acked(7, 7.5, judge.Edit), acked(8, 9, judge.Deregister)},
			[]gate.Registration{second}, []judge.Span{span(5.25, 9)}},
		"still waiting": {
			[]judge.Call{slow, acked(8, 9, judge.Deregister)},
			[]gate.Registration{{Sent: second.Sent}}, []judge.Span{span(5.25, 35.25)}},
		"the application repeats its call": {
			[]judge.Call{slow, acked(6.625, 7, judge.Register)},
			[]gate.Registration{second, posted(6.75, 6.875)}, []judge.Span{span(5.25, 7)}},
	} {
		var want []judge.Excuse
		for _, s := range c.want {
			want = append(want, judge.Excuse{Span: s, Reason: judge.LateRedo, Version: "1"})
		}
		wire := append([]gate.Registration{posted(0.25, 4.5)}, c.added...)
		got := SecondRegistrations(judge.Instance{IP: "a", Calls: c.calls}, wire)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
