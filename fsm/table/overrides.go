package table

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Overrides holds overrides by key, and those with a time limit in the order of their ends.
type Overrides struct {
	byKey map[registry.InstanceKey]*registry.Override
	ends  Marks[registry.InstanceKey]
}

// NewOverrides is an empty table.
func NewOverrides() Overrides {
	return Overrides{
		byKey: make(map[registry.InstanceKey]*registry.Override), ends: NewMarks(registry.InstanceKey.Compare),
	}
}

// Get is the override of a key, nil when it has none.
func (t *Overrides) Get(k registry.InstanceKey) *registry.Override { return t.byKey[k] }

// Len is the number of overrides.
func (t *Overrides) Len() int { return len(t.byKey) }

// Put adds an override or replaces that of its key.
func (t *Overrides) Put(o *registry.Override) {
	t.Drop(o.Key)
	t.byKey[o.Key] = o
	if end := o.NextEnd(); end != 0 {
		t.ends.Add(o.Key, end, 0)
	}
}

// Drop removes the override of a key, if there is one.
func (t *Overrides) Drop(k registry.InstanceKey) {
	delete(t.byKey, k)
	if m := t.ends.Get(k); m != nil {
		t.ends.Drop(m)
	}
}

// Due is the override that ends first if it ends at or before now, in milliseconds; else nil.
func (t *Overrides) Due(now int64) *registry.Override {
	if m := t.ends.First(); m != nil && m.Until <= now {
		return t.byKey[m.Key]
	}
	return nil
}

// List is all overrides in no order; SortOverrides gives them one, outside the state's lock.
func (t *Overrides) List() []*registry.Override { return slices.Collect(maps.Values(t.byKey)) }

// SortOverrides puts overrides in the order of their keys.
func SortOverrides(all []*registry.Override) []*registry.Override {
	slices.SortFunc(all, func(a, b *registry.Override) int { return a.Key.Compare(b.Key) })
	return all
}
