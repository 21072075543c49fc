package fsm

import (
	"cmp"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

func genOverrideCommand(t *rapid.T, s *script) command.Command {
	p := genPatch(t)
	switch rapid.IntRange(0, 5).Draw(t, "override command") {
	case 4:
		return command.OverrideClear{Key: p.Key}
	case 5:
		return command.OverrideExpire{Term: genTerm(t, s), Now: s.time}
	}
	return command.OverrideSet{Override: registry.Override{
		Key: p.Key, Weight: p.Weight, Enabled: p.Enabled,
		Metadata: rapid.SampledFrom([]registry.Metadata{{{Key: "a", Value: "operator"}}, nil}).Draw(t, "metadata"),
		Until:    rapid.SampledFrom([]int64{0, s.time + 3*second}).Draw(t, "until"),
	}}
}

// genEnvelope gives some commands a note or a condition.
func genEnvelope(t *rapid.T, c command.Command, s *script) command.Command {
	switch n := rapid.IntRange(0, 7).Draw(t, "envelope"); {
	case n < 4 || !c.CommandKind().Recorded():
		return c
	case n == 7:
		return command.IfRevision(c, rapid.SampledFrom([]uint64{0, s.index}).Draw(t, "revision"))
	}
	return command.Envelope{Command: c, Note: command.Note{Origin: alice, SilentMs: []uint32{15_100}}}
}

// overrideModel adds overrides to the model. They never reach the model's instances: whatever an
// operator sets, what clients registered must stay what it would be without.
type overrideModel struct {
	*model
	overrides map[registry.InstanceKey]registry.Override
}

func (m overrideModel) apply(c command.Command) {
	drop := func(registry.InstanceKey, registry.Override) bool { return false }
	switch c := c.(type) {
	case command.OverrideSet:
		if registry.ValidateOverride(c.Override) == nil {
			m.overrides[c.Override.Key] = c.Override
		}
	case command.OverrideClear:
		delete(m.overrides, c.Key)
	case command.OverrideExpire:
		drop = func(_ registry.InstanceKey, o registry.Override) bool {
			return c.Term == m.term && o.Until != 0 && o.Until <= c.Now
		}
	case command.Deregister:
		if m.model.apply(c).code == 0 {
			delete(m.overrides, c.Key)
		}
	case command.SessionPublish:
		before := maps.Clone(m.instances)
		m.model.apply(c)
		drop = func(k registry.InstanceKey, _ registry.Override) bool {
			return before[k].IP != "" && m.instances[k].IP == ""
		}
	default:
		m.model.apply(c)
	}
	maps.DeleteFunc(m.overrides, drop)
}

func (m overrideModel) shown(k registry.InstanceKey) registry.Spec {
	s, o := m.instances[k].Spec, m.overrides[k]
	s.Weight = registry.ClampWeight(*cmp.Or(o.Weight, &s.Weight))
	s.Enabled = *cmp.Or(o.Enabled, &s.Enabled)
	s.Metadata = registry.NewMetadata(slices.Concat(s.Metadata, o.Metadata))
	return s
}

// eventView knows instances from events alone, as a watcher does.
type eventView map[registry.InstanceKey]registry.Spec

func (m eventView) EventsReset(uint64) {}
func (m eventView) EventsApplied(_ time.Time, events []notify.ServiceEvent) {
	for _, e := range events {
		for _, c := range e.Changes {
			if c.After == nil {
				delete(m, c.Before.In(e.Service))
			} else {
				m[c.After.In(e.Service)] = c.After.Spec
			}
		}
	}
}

func (m overrideModel) compare(t *rapid.T, f *FSM, watched eventView) {
	if _, n := f.Counts(); n != len(m.instances) || len(watched) != n {
		t.Fatalf("%d instances, a watcher knows %d, want %d", n, len(watched), len(m.instances))
	}
	for k, want := range m.instances {
		in := f.Instance(k)
		if own := in.Registered(); !own.Spec.Equal(want.Spec) || own.LeaseRef() != want.LeaseRef() {
			t.Fatalf("%s is registered as %+v, want %+v", k, own, want)
		}
		if want := m.shown(k); !in.Spec.Equal(want) || !watched[k].Equal(want) {
			t.Fatalf("%s is shown as %+v, to a watcher as %+v, want %+v", k, in.Spec, watched[k], want)
		}
	}
	all := f.Inspector().Overrides()
	if len(all) != len(m.overrides) {
		t.Fatalf("%d overrides, want %d", len(all), len(m.overrides))
	}
	for _, o := range all {
		if want := m.overrides[o.Key]; !o.Equal(&want) {
			t.Fatalf("override %+v, want %+v", o, want)
		}
	}
}

func TestOverrides_AgreeWithTheModel(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		f, s, watched := New(Options{}), newScript(t), eventView{}
		defer f.Close()
		f.ListenEvents(watched)
		f.Apply(s.entry(command.FeatureLevel{Level: command.LevelTokens}))
		m := overrideModel{newModel(), map[registry.InstanceKey]registry.Override{}}
		m.level = command.LevelTokens
		for range 60 {
			var c command.Command
			switch rapid.IntRange(0, 4).Draw(rt, "family") {
			case 1:
				c = genOverrideCommand(rt, s)
			case 2:
				c = genSessionCommand(rt, f, s)
			case 3:
				c = genLeaderCommand(rt, f, s)
			default:
				c = genInstanceCommand(rt)
			}
			if c.CommandKind() == command.KindServiceDelete {
				continue // its guard is a revision, which overrides move and the model's do not
			}
			l := s.entry(by(alice, c))
			m.index, m.term, m.now = l.Index, l.Term, s.time
			f.Apply(l)
			m.apply(c)
			m.compare(rt, f, watched)
		}
	})
}

func (eventView) EventsReplaced(time.Time, uint64, []notify.ServiceEvent, bool) {}
