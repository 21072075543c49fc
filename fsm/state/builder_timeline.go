package state

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

// timelineRecord takes an override, an event or a minute from a snapshot; text is its encoding.
func (b *builder) timelineRecord(r *codec.Record, text string) error {
	switch r.Kind {
	case codec.RecordOverride:
		return addOverride(b.state, b.texts.Override(*r.Override))
	case codec.RecordMinute:
		return addMinute(&b.state.Timeline, r.Minute)
	}
	e, t := r.Event, &b.state.Timeline
	if e.Seq <= t.LastSeq() || e.Kind == 0 || e.Time < 0 {
		return fmt.Errorf("event %d of kind %d at time %d cannot follow event %d", e.Seq, e.Kind, e.Time, t.LastSeq())
	}
	if svc := b.state.Reg.Service(e.Service); svc != nil {
		e.Service = svc.Key
	} else {
		e.Service = b.texts.ServiceKey(e.Service)
	}
	e.Address, e.Origin, e.Detail = b.texts.Address(e.Address), b.texts.Origin(e.Origin), strings.Clone(e.Detail)
	if dropped := t.Append(e, HashOf([]byte(text))); dropped != (Sum{}) {
		return fmt.Errorf("event %d of %s exceeds the bounds of the timeline", e.Seq, e.Service)
	}
	return nil
}

func addOverride(s *State, o *registry.Override) error {
	if err := registry.ValidateOverride(*o); err != nil {
		return fmt.Errorf("override of %s: %w", o.Key, err)
	}
	if s.Overrides.Get(o.Key) != nil || s.Overrides.Len() >= registry.MaxOverrides {
		return fmt.Errorf("override of %s is there twice or beyond the limit", o.Key)
	}
	s.Overrides.Put(o)
	return nil
}

func addMinute(t *Timeline, m *timeline.Minute) error {
	if n := len(t.Minutes); n >= timeline.Minutes || n > 0 && t.Minutes[n-1].Start >= m.Start {
		return fmt.Errorf("minute %d is out of order or beyond the limit", m.Start)
	}
	t.Minutes = append(t.Minutes, *m)
	return nil
}
