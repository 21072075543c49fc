package config

import "slices"

// journalKeys is how many of the last changes a view remembers at least.
const journalKeys = 256

// Moment identifies a state of one store without keeping it in memory. It means nothing to another node.
type Moment struct {
	store   *byte
	changes uint64
}

// Before reports whether both are moments of the same store, and m is the earlier one.
func (m Moment) Before(other Moment) bool { return m.store == other.store && m.changes < other.changes }

// journal lists the keys that changed last. Views share its array, so an element is never overwritten.
type journal struct {
	moment Moment
	keys   []Key
}

func (j *journal) add(k Key) {
	if len(j.keys) == 2*journalKeys {
		j.keys = slices.Clone(j.keys[journalKeys:])
	}
	j.keys = append(j.keys, k)
	j.moment.changes++
}

// Moment is that of the view.
func (v *View) Moment() Moment { return v.journal.moment }

// ChangedSince lists the keys that changed between a moment and the view, so that an index need not read all keys again.
// The list is shared, and empty for a later moment. known is false if the moment is too old, or of another store.
func (v *View) ChangedSince(m Moment) (keys []Key, known bool) {
	j := v.journal
	behind := j.moment.changes - min(m.changes, j.moment.changes)
	if m.store != j.moment.store || behind > uint64(len(j.keys)) {
		return nil, false
	}
	return j.keys[len(j.keys)-int(behind):], true
}
