package txn

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// InstanceEdits stores the edits of instances and publishes the instances that they change.
type InstanceEdits struct{ tx *Tx }

// Get is the edit of a key at the entry's time, nil when it has none.
func (s InstanceEdits) Get(k registry.InstanceKey) *registry.InstanceEdit {
	e := s.tx.State.Edits.Get(k)
	if e == nil || e.Until != 0 && e.Until <= s.tx.Now {
		return nil
	}
	return e
}

// Set puts a valid edit in place of the one that its key has; an empty edit removes that one.
// It reports whether the instance's values change.
func (s InstanceEdits) Set(given registry.InstanceEdit) (visible bool) {
	return s.set(given, s.tx.Now, s.tx.Timeline.origin)
}

func (s InstanceEdits) set(given registry.InstanceEdit, since int64, origin *registry.Origin) (visible bool) {
	t := s.tx
	given.SetAt = editAges(&given)
	before := s.Get(given.Key)
	if before == nil && given.Empty() {
		return false
	}
	if before != nil && before.Equal(&given) {
		s.renew(*before, given.SetAt)
		return false
	}
	s.drop(given.Key)
	var after *registry.InstanceEdit
	if !given.Empty() {
		given.Since = since
		given.Origin = origin
		after = t.Texts.Edit(given)
		s.add(after)
	}
	old := t.Instances.Get(given.Key)
	if old == nil {
		return false
	}
	visible = !old.Under(before, nil).Spec.Equal(old.Under(after, nil).Spec)
	in := *old
	t.Instances.Replace(given.Key.Service, old, &in, visible)
	return visible
}

// resume hands a retained edit to the key's new instance. A persistent one starts without.
func (s InstanceEdits) resume(k registry.InstanceKey, in *registry.Instance) {
	e := s.Get(k)
	s.drop(k)
	if e != nil && in.Ephemeral {
		s.addUntil(*e, 0)
	}
}

// retain keeps the edit of a removed instance for registry.EditRetention.
func (s InstanceEdits) retain(k registry.InstanceKey) {
	if e := s.Get(k); e != nil {
		s.drop(k)
		s.addUntil(*e, s.tx.Now+registry.EditRetention)
	}
}

// dropPast removes the edits whose retention is over.
func (s InstanceEdits) dropPast() {
	for range MaxDropped {
		e := s.tx.State.Edits.Due(s.tx.Now)
		if e == nil {
			return
		}
		s.drop(e.Key)
	}
}

func (s InstanceEdits) addUntil(e registry.InstanceEdit, until int64) {
	e.Until = until
	s.add(&e)
}

func (s InstanceEdits) add(e *registry.InstanceEdit) {
	s.tx.State.Edits.Put(e)
	s.tx.State.Ledger().AddBytes(e.Key.Service.Namespace, usage.Edit(e))
	s.tx.AddRecord(codec.AppendEdit(s.tx.Scratch(), e))
}

func (s InstanceEdits) drop(k registry.InstanceKey) {
	if e := s.tx.State.Edits.Get(k); e != nil {
		s.tx.DropRecord(codec.AppendEdit(s.tx.Scratch(), e))
		s.tx.State.Edits.Drop(k)
		s.tx.State.Ledger().AddBytes(k.Service.Namespace, -usage.Edit(e))
	}
}
