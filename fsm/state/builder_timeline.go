package state

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// timelineRecord takes an override, an event or a minute from a snapshot; text is its encoding.
func (b *builder) timelineRecord(r *codec.Record, text string) error {
	switch r.Kind {
	case codec.RecordOverride:
		return addOverride(b.state, b.texts.Override(*r.Override))
	case codec.RecordMinute:
		// In any order and number: below command.LevelRestore, Apply appends behind the minutes of a
		// backup from a clock that was ahead, and then drops none.
		b.state.Timeline.Minutes = append(b.state.Timeline.Minutes, *r.Minute)
		return nil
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
	e.Reason = strings.Clone(e.Reason)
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
	s.ledger.AddBytes(o.Key.Service.Namespace, usage.Overlay(o.Key, o.Metadata))
	return nil
}
