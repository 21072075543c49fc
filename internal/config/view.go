package config

import (
	"iter"

	"github.com/tidwall/btree"
)

// View is all configurations at one moment. It is immutable and safe for concurrent use.
type View struct {
	keys *btree.BTreeG[*Config]
	// formal counts the keys that have a formal content.
	formal  int
	journal journal

	// Hold is the cluster's.
	Hold Hold
	// Unused is true while the cluster can set the hold and has never held a configuration, other than generated ones.
	Unused bool
	// Level is the cluster's feature level.
	Level uint32
	// Drafts are no configurations: nothing but this field shows them.
	Drafts Drafts
	// Decisions say what became of the last drafts, the oldest first. The list is immutable.
	Decisions []*Decision
}

// SameButForDrafts reports whether two views of one state show their clients the same.
func (v *View) SameButForDrafts(o *View) bool {
	return v.keys == o.keys && v.Hold == o.Hold && v.Unused == o.Unused && v.Level == o.Level
}

// Get is what is stored under a key, nil for nothing. It may be only a history; see Config.Live.
func (v *View) Get(k Key) *Config {
	c, _ := v.keys.Get(&Config{Key: k})
	return c
}

// Len is the number of configurations with a formal content.
func (v *View) Len() int { return v.formal }

// Stored yields everything in the order of keys, histories of deleted configurations too.
func (v *View) Stored() iter.Seq[*Config] { return v.keys.Scan }

// StoredIn is Stored for one namespace.
func (v *View) StoredIn(namespace string) iter.Seq[*Config] {
	return func(yield func(*Config) bool) {
		v.keys.Ascend(&Config{Key: Key{Namespace: namespace}}, func(c *Config) bool {
			return c.Key.Namespace == namespace && yield(c)
		})
	}
}

// In yields the configurations of a namespace that have a formal content, in the order of keys.
func (v *View) In(namespace string) iter.Seq[*Config] {
	return func(yield func(*Config) bool) {
		for c := range v.StoredIn(namespace) {
			if c.Formal != nil && !yield(c) {
				return
			}
		}
	}
}

// InGroup is In for one group. It does not read the keys of others.
func (v *View) InGroup(namespace, group string) iter.Seq[*Config] {
	return func(yield func(*Config) bool) {
		v.keys.Ascend(&Config{Key: Key{Namespace: namespace, Group: group}}, func(c *Config) bool {
			return c.Key.Namespace == namespace && c.Key.Group == group && (c.Formal == nil || yield(c))
		})
	}
}

// Count is the number of configurations that In yields.
func (v *View) Count(namespace string) (n int) {
	for range v.In(namespace) {
		n++
	}
	return n
}

// ByID finds the configurations whose formal contents have some ids, in any namespace. Unknown ids
// are left out. It reads every key.
func (v *View) ByID(ids []uint64) map[uint64]*Config {
	wanted := make(map[uint64]bool, len(ids))
	for _, id := range ids {
		wanted[id] = true
	}
	found := make(map[uint64]*Config)
	for c := range v.Stored() {
		if c.Formal != nil && wanted[c.Formal.ID] {
			found[c.Formal.ID] = c
		}
	}
	return found
}
