package txn

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// This file keeps the age of each part of an edit or override, by which a deregistration ends it or not.

// Dated is an index as a record stores it for a command.Call. Where edits are not dated it is 0, which is older than every call.
func (t *Tx) Dated(index uint64) uint64 {
	if !t.State.Rules().DatesEdits() {
		return 0
	}
	return index
}

// ageIf is the age of a part, which is 0 unless the part is there.
func ageIf(there bool, index uint64) uint64 {
	if !there {
		return 0
	}
	return index
}

func editAges(e *registry.InstanceEdit) registry.EditIndexes {
	return registry.EditIndexes{
		Weight:   ageIf(e.Weight != nil, e.SetAt.Weight),
		Enabled:  ageIf(e.Enabled != nil, e.SetAt.Enabled),
		Healthy:  ageIf(e.Healthy != nil, e.SetAt.Healthy),
		App:      ageIf(e.App != nil, e.SetAt.App),
		Metadata: ageIf(len(e.Metadata)+len(e.Removed) > 0, e.SetAt.Metadata),
	}
}

func setOverrideAges(o *registry.Override, enabledAt, valuesAt uint64) {
	o.EnabledAt = ageIf(o.Enabled != nil, enabledAt)
	o.ValuesAt = ageIf(o.Weight != nil || len(o.Metadata) > 0, valuesAt)
}

// renew changes only the ages of an edit.
func (s InstanceEdits) renew(e registry.InstanceEdit, ages registry.EditIndexes) {
	if e.SetAt == ages {
		return
	}
	e.SetAt = ages
	s.drop(e.Key)
	s.add(&e)
	s.tx.Overrides.republish(e.Key, s.tx.State.Overrides.Get(e.Key))
}

// Renew takes the ages from an override that equals the one of its key. The revision stays, and no event is made.
func (s Overrides) Renew(given registry.Override) {
	t := s.tx
	before := t.State.Overrides.Get(given.Key)
	o := *before
	setOverrideAges(&o, given.EnabledAt, given.ValuesAt)
	if o.EnabledAt == before.EnabledAt && o.ValuesAt == before.ValuesAt {
		return
	}
	t.DropRecord(codec.AppendOverride(t.Scratch(), before))
	t.State.Overrides.Put(&o)
	t.AddRecord(codec.AppendOverride(t.Scratch(), &o))
	s.republish(o.Key, &o)
}

// ClearUpTo removes the fields of a key's edit that were set up to an index.
func (s InstanceEdits) ClearUpTo(k registry.InstanceKey, index uint64) {
	before := s.Get(k)
	if before == nil {
		return
	}
	e := *before
	if e.SetAt.Weight <= index {
		e.Weight = nil
	}
	if e.SetAt.Enabled <= index {
		e.Enabled = nil
	}
	if e.SetAt.Healthy <= index {
		e.Healthy = nil
	}
	if e.SetAt.App <= index {
		e.App = nil
	}
	if e.SetAt.Metadata <= index {
		e.Metadata = nil
		e.Removed = nil
	}
	s.set(e, before.Since, before.Origin)
}

// ClearUpTo removes, for a deregistration, the parts of a key's override that were set up to an index.
func (s Overrides) ClearUpTo(k registry.InstanceKey, index uint64) {
	o := s.tx.State.Overrides.Get(k)
	if o == nil || max(o.EnabledAt, o.ValuesAt) <= index {
		s.Clear(k, timeline.ByDeregistration)
		return
	}
	rest := *o
	if o.EnabledAt <= index {
		rest, _ = o.Undrained()
	}
	if o.ValuesAt <= index {
		rest.Weight = nil
		rest.Metadata = nil
		if o.Drain != nil {
			rest.Drain = &registry.Drain{Host: o.Drain.Host}
		}
	}
	if !rest.Equal(o) {
		s.set(rest, timeline.ByDeregistration)
	}
}
