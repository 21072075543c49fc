package main

import (
	"reflect"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

func TestOvertaken(t *testing.T) {
	second := func(s int64) time.Time { return time.Unix(s, 0) }
	register, deregister := judge.Change{Op: judge.Register, Weight: 2}, judge.Change{Op: judge.Deregister}
	old, edit := judge.Change{Op: judge.Edit, Weight: 3}, judge.Change{Op: judge.Edit, Weight: 4}
	calls := []judge.Call{{Change: old, Acked: true}, {Change: deregister, Acked: true}, {Change: register, Acked: true},
		{Change: edit}, {Change: edit, Acked: true}}
	for name, c := range map[string]struct {
		reason        judge.Reason
		version       string
		repaired, now int64
		want          []judge.Change
	}{
		"an outdated registration":     {judge.LateRedo, "1", 9, 11, []judge.Change{register}},
		"an outdated deregistration":   {judge.LateRedo, "", 9, 11, []judge.Change{register, edit}},
		"the SDK has registered again": {judge.LateRedo, "", 9, 20, []judge.Change{register, edit}},
		"repaired before":              {judge.LateRedo, "", 11, 20, nil},
		"another gap":                  {judge.Cut, "", 9, 11, nil},
	} {
		excuse := judge.Excuse{Span: judge.Span{From: second(10), To: second(16)}, Reason: c.reason, Version: c.version}
		got := overtaken(judge.Instance{Calls: calls, Excuses: []judge.Excuse{excuse}}, second(c.repaired), second(c.now))
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
