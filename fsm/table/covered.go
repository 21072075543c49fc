package table

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Claim is an owner of an instance that waits behind another, and the instance as it was
// when that one came.
type Claim struct {
	// Session is the owner, empty for the beats.
	Session  string
	Spec     registry.Spec
	Timeouts registry.Timeouts
	// Until is the entry time from which the claim of the beats no longer returns, 0 for never.
	Until int64
}

// Covered holds the owners that wait behind the one of an instance, by key, the newest
// first. Lists are replaced and never changed.
type Covered map[registry.InstanceKey][]Claim

// With is the list of a key with a claim in front of the others and at most limit long,
// and the session that was dropped for it: lost is false when none was. An owner waits
// once: its former claim gives way, as do those of without.
func (c Covered) With(k registry.InstanceKey, claim Claim, without string, limit int) (list []Claim, dropped string, lost bool) {
	list = append(make([]Claim, 0, len(c[k])+1), claim)
	for _, other := range c[k] {
		if other.Session != claim.Session && other.Session != without {
			list = append(list, other)
		}
	}
	if len(list) > limit {
		dropped, lost = list[limit].Session, list[limit].Session != ""
		list = list[:limit:limit]
	}
	return list, dropped, lost
}

// Without is the list of a key without an owner.
func (c Covered) Without(k registry.InstanceKey, session string) []Claim {
	i := slices.IndexFunc(c[k], func(claim Claim) bool { return claim.Session == session })
	if i < 0 {
		return c[k]
	}
	return slices.Concat(c[k][:i], c[k][i+1:])
}

// Heartbeats is the place of the beats' claim in a key's list, -1 when it has none.
func (c Covered) Heartbeats(k registry.InstanceKey) int {
	return slices.IndexFunc(c[k], func(claim Claim) bool { return claim.Session == "" })
}

// Set replaces the list of a key; an empty one is none.
func (c Covered) Set(k registry.InstanceKey, list []Claim) {
	if len(list) == 0 {
		delete(c, k)
		return
	}
	c[k] = list
}

// Copy is a copy of the table that shares the lists.
func (c Covered) Copy() Covered { return maps.Clone(c) }

// Keys are the keys that have owners waiting, in their order.
func (c Covered) Keys() []registry.InstanceKey {
	return slices.SortedFunc(maps.Keys(c), registry.InstanceKey.Compare)
}
