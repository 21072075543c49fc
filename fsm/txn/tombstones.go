package txn

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// MaxMarks bounds the marks; beyond it the one that ends first is dropped early.
	MaxMarks = 1 << 20
	// MaxDropped bounds how many marks one entry drops because their time is over. An
	// entry leaves at most 256, so the bound only spreads what a long pause left.
	MaxDropped = 1024
)

// Tombstones marks deregistered keys, so that a late beat does not register them again.
type Tombstones struct{ tx *Tx }

// Add marks the key of a deregistered ephemeral instance for two of its beat intervals.
// The key has no mark: registering the instance took it off.
func (s Tombstones) Add(key registry.InstanceKey, interval uint32) {
	tombs := &s.tx.State.Tombs
	if tombs.Len() >= MaxMarks {
		s.drop(tombs.First().Key)
	}
	until := s.tx.Now + 2*int64(interval)
	tombs.Add(key, until, 0)
	s.tx.State.Ledger().Tombstones += usage.Tombstone(key)
	s.tx.AddRecord(codec.AppendTombstone(s.tx.Scratch(), key, until))
}

// drop takes the mark off a key, if there is one.
func (s Tombstones) drop(key registry.InstanceKey) {
	if mark := s.tx.State.Tombs.Get(key); mark != nil {
		s.tx.DropRecord(codec.AppendTombstone(s.tx.Scratch(), mark.Key, mark.Until))
		s.tx.State.Tombs.Drop(mark)
		s.tx.State.Ledger().Tombstones -= usage.Tombstone(key)
	}
}

// Has tells whether a key's mark stands at the entry's time.
func (s Tombstones) Has(key registry.InstanceKey) bool {
	mark := s.tx.State.Tombs.Get(key)
	return mark != nil && s.tx.Now < mark.Until
}

// dropPast takes off the marks whose time is over.
func (s Tombstones) dropPast() {
	for range MaxDropped {
		mark := s.tx.State.Tombs.First()
		if mark == nil || s.tx.Now < mark.Until {
			return
		}
		s.drop(mark.Key)
	}
}
