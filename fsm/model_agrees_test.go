package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func (m *model) String() string {
	var lines []string
	for key, in := range m.instances {
		lines = append(lines, fmt.Sprintf("%s %+v", key, in))
	}
	for k, manual := range m.manual {
		lines = append(lines, fmt.Sprintf("%s manual %t revision %d", k, manual, m.revision[k]))
	}
	for key, until := range m.tombs {
		if until > m.now {
			lines = append(lines, fmt.Sprintf("%s buried until %d", key, until))
		}
	}
	lines = append(lines, m.sessionLines()...)
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// asModel is an FSM's state in the model's words.
func asModel(f *FSM, now int64) *model {
	m := newModel()
	m.now = now
	for _, ns := range f.NamespaceIDs() {
		for _, svc := range f.Services(ns) {
			m.manual[svc.Key], m.revision[svc.Key] = svc.Manual, svc.Revision
			for _, in := range svc.Instances() {
				m.instances[in.Address.In(svc.Key)] = *in
			}
		}
	}
	for _, t := range table.SortMarks(f.state.Tombs.Copies(), registry.InstanceKey.Compare) {
		m.tombs[t.Key] = t.Until
	}
	m.sessionsAsModel(f)
	return m
}

func TestApply_AgreesWithTheModel(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		f, s, m := New(Options{}), newScript(t), newModel()
		defer f.Close()
		book := &sessionBook{}
		defer f.ObserveSessions(book)()
		if rapid.IntRange(0, 9).Draw(rt, "old level") > 0 {
			f.Apply(s.entry(command.FeatureLevel{Level: command.LevelSessions}))
			m.level = command.LevelSessions
		}
		for range rapid.IntRange(1, 40).Draw(rt, "commands") {
			c := genInstanceCommand(rt)
			if rapid.IntRange(0, 3).Draw(rt, "leader") == 0 {
				c = genLeaderCommand(rt, f, s)
			}
			if rapid.IntRange(0, 2).Draw(rt, "session") == 0 {
				c = genSessionCommand(rt, f, s)
			}
			unchanged := false
			if r, is := c.(command.Register); is {
				_, unchanged = f.Unchanged(r)
			}
			l := s.entry(c)
			m.index, m.term, m.now = l.Index, l.Term, s.time
			r := f.Apply(l).([]command.Result)[0]
			got := verdict{changed: r.Changed}
			if r.Err != nil {
				got.code = r.Err.Code
			}
			if want := m.apply(c); got != want || (unchanged && got != verdict{}) {
				rt.Fatalf("%T %+v: %+v (%v), want %+v; called unchanged before: %t", c, c, got, r.Err, want, unchanged)
			}
			if got, want := asModel(f, s.time).String(), m.String(); got != want {
				rt.Fatalf("after %T %+v:\n%s\nwant\n%s", c, c, got, want)
			}
			if !slices.Equal(book.told, m.told) {
				rt.Fatalf("after %T %+v: told %q, want %q", c, c, book.told, m.told)
			}
		}
	})
}
