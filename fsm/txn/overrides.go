package txn

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Overrides sets and clears overrides, and publishes the instances that they change.
type Overrides struct{ tx *Tx }

// Set puts a valid override in place of the one that its key has.
func (s Overrides) Set(given registry.Override) { s.set(given, s.tx.Timeline.Cause) }

func (s Overrides) set(given registry.Override, cause timeline.Cause) {
	t := s.tx
	setOverrideAges(&given, given.EnabledAt, given.ValuesAt)
	given.Since, given.Revision = t.Now, t.Index
	o := t.Texts.Override(given)
	before := t.State.Overrides.Get(o.Key)
	if before != nil {
		t.DropRecord(codec.AppendOverride(t.Scratch(), before))
		s.count(before, -1)
	}
	t.State.Overrides.Put(o)
	s.count(o, 1)
	t.AddRecord(codec.AppendOverride(t.Scratch(), o))
	s.republish(o.Key, o)
	t.Timeline.add(o.Key, timeline.OverrideSet, cause, timeline.OverrideDetail(o))
	t.Webhooks.overrideChanged(before, o, cause)
}

// Clear removes a key's override and tells whether there was one.
func (s Overrides) Clear(k registry.InstanceKey, cause timeline.Cause) bool {
	t := s.tx
	o := t.State.Overrides.Get(k)
	if o == nil {
		return false
	}
	t.State.Overrides.Drop(k)
	s.count(o, -1)
	t.DropRecord(codec.AppendOverride(t.Scratch(), o))
	s.republish(k, nil)
	t.Timeline.add(o.Key, timeline.OverrideCleared, cause, timeline.OverrideDetail(o))
	t.Webhooks.overrideChanged(o, nil, cause)
	return true
}

// republish shows the instance of a key under another override. Its record and lease stay.
func (s Overrides) republish(k registry.InstanceKey, o *registry.Override) {
	in := s.tx.Instances.Get(k)
	if in == nil {
		return
	}
	e, shown := s.tx.Services.Edit(k.Service), s.tx.State.StandingDrains.Show(k.Service, in.Under(s.tx.Edits.Get(k), o))
	if before := e.Draft.Put(shown); !before.Spec.Equal(shown.Spec) {
		s.tx.Services.instanceChanged(e, before, shown)
	}
}

func (s Overrides) count(o *registry.Override, sign int64) {
	s.tx.State.Ledger().AddBytes(o.Key.Service.Namespace, sign*usage.Overlay(o.Key, o.Metadata))
}
