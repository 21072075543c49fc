package table

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Edits holds edits by key, and those without an instance in the order of their ends.
type Edits struct {
	byKey map[registry.InstanceKey]*registry.InstanceEdit
	ends  Marks[registry.InstanceKey]
}

// NewEdits is an empty table.
func NewEdits() Edits {
	return Edits{
		byKey: make(map[registry.InstanceKey]*registry.InstanceEdit), ends: NewMarks(registry.InstanceKey.Compare),
	}
}

// Get is the edit of a key, nil when it has none.
func (t *Edits) Get(k registry.InstanceKey) *registry.InstanceEdit { return t.byKey[k] }

// Len is the number of edits.
func (t *Edits) Len() int { return len(t.byKey) }

// Put adds an edit to a key that has none.
func (t *Edits) Put(e *registry.InstanceEdit) {
	t.byKey[e.Key] = e
	if e.Until != 0 {
		t.ends.Add(e.Key, e.Until, 0)
	}
}

// Drop removes the edit of a key, if there is one.
func (t *Edits) Drop(k registry.InstanceKey) {
	delete(t.byKey, k)
	if m := t.ends.Get(k); m != nil {
		t.ends.Drop(m)
	}
}

// Due is the edit that ends first if it ends at or before now, in milliseconds; else nil.
func (t *Edits) Due(now int64) *registry.InstanceEdit {
	if m := t.ends.First(); m != nil && m.Until <= now {
		return t.byKey[m.Key]
	}
	return nil
}

// List is all edits in no order; SortEdits gives them one, outside the state's lock.
func (t *Edits) List() []*registry.InstanceEdit { return slices.Collect(maps.Values(t.byKey)) }

// SortEdits puts edits in the order of their keys.
func SortEdits(all []*registry.InstanceEdit) []*registry.InstanceEdit {
	slices.SortFunc(all, func(a, b *registry.InstanceEdit) int { return a.Key.Compare(b.Key) })
	return all
}
