package judge

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestListener_IsJudgedByItsServedTime(t *testing.T) {
	a, b, c := Content{span(1, 1), "a"}, Content{span(10, 10), "b"}, Content{span(50, 50), "c"}
	changes := []Content{a, b, c}
	for i := range changes {
		changes[i].From = changes[i].To.Add(-time.Millisecond)
	}
	for name, e := range map[string]struct {
		away, slow   Span
		heard, reads []Content
		want         []Rule
		untimed      bool // of b
	}{
		"in time":              {heard: []Content{a, b, c}, reads: []Content{{span(11, 11), "b"}}},
		"late":                 {heard: []Content{a, {span(15, 15), "b"}, c}, want: []Rule{Current}},
		"late while away":      {away: span(9, 20), heard: []Content{a, {span(23, 23), "b"}, c}, reads: []Content{{span(15, 15), "a"}}},
		"lost while away":      {away: span(9, 20), heard: []Content{a, c}, want: []Rule{Current}},
		"away for too long":    {away: span(9, 45), heard: []Content{a, {span(45, 45), "b"}, c}, want: []Rule{Current}},
		"the next one repairs": {away: span(9, 49), heard: []Content{a, b, c}, untimed: true},
		"sent back":            {heard: []Content{a, b, {span(20, 20), "a"}, c}, want: []Rule{Forward}},
		"meant for others":     {heard: []Content{a, b, {span(20, 20), "gray"}, c}, want: []Rule{Forward}},
		"a stale read":         {heard: []Content{a, b, c}, reads: []Content{{span(11, 11), "a"}}, want: []Rule{Durable}},
		"a slow member":        {slow: span(9, 20), heard: []Content{a, b, c}, reads: []Content{{span(11, 11), "a"}}},
		"a member too slow":    {slow: span(9, 20), heard: []Content{a, b, c}, reads: []Content{{span(15, 15), "a"}}, want: []Rule{Durable}},
		"absent while away":    {away: span(9, 20), heard: []Content{a, b, c}, reads: []Content{{span(15, 15), ""}}, want: []Rule{Durable}},
	} {
		always := []Span{span(2, 100)}
		served := Without(always, e.away)
		var r Report
		timed := r.Listener(Listener{Span: always[0], Changes: changes, Heard: e.heard, Reads: e.reads, Fresh: served, Slow: []Span{e.slow},
			Served: Promise{served, 4 * time.Second}, Returns: []Promise{{always, 30 * time.Second}}})
		if !slices.Equal(broken(r), e.want) || !slices.Equal(timed, []bool{!e.untimed, true}) {
			t.Errorf("%s: %v, want %v; timed %v", name, r.Violations, e.want, timed)
		}
	}
}

func TestListener_ALongDelayCountsOnceHoweverManyReadsItMeets(t *testing.T) {
	always := []Span{span(2, 100)}
	l := Listener{Span: always[0], Fresh: []Span{span(0, 100)}, Served: Promise{always, 4 * time.Second}, Slow: []Span{span(2, 46), span(50, 70)}}
	for second := 1.0; second < 60; second += 3 {
		if len(l.Changes) > 0 {
			l.Reads = append(l.Reads, Content{span(second+0.5, second+0.5), l.Changes[len(l.Changes)-1].Text})
		}
		l.Changes = append(l.Changes, Content{span(second, second+0.3), fmt.Sprint(second)})
		l.Heard = append(l.Heard, Content{span(second+1, second+1), fmt.Sprint(second)})
	}
	var r Report
	r.Listener(l)
	if len(r.Violations) > 0 || len(r.LateReads) != len(l.Reads) || r.SlowTimes() != 2 {
		t.Errorf("%d late reads in %d slow times: %v", len(r.LateReads), r.SlowTimes(), r.Violations)
	}
}
