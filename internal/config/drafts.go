package config

import (
	"cmp"
	"math"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Draft is a write that waits for an approval. It is immutable. Package draft has its rules.
type Draft struct {
	// ID grows with every draft, also across a restore, so it never comes to mean another one.
	ID uint64
	// Time is in milliseconds since 1970.
	Time int64
	// Owner identifies the author's account, whatever its name. It is empty if the author needed no login.
	Owner  string
	Author registry.Origin
	Reason string
	// AsOf is the highest LastChange that its keys had when it was made. A later change of any content of one makes it stale.
	AsOf uint64
	// Ops lie in one namespace. Each has an IfRevision, so it does exactly what its author saw, or nothing.
	Ops []Op
}

// Namespace is that of all operations.
func (d *Draft) Namespace() string { return d.Ops[0].Key.Namespace }

// Names reports whether the draft changes a key.
func (d *Draft) Names(k Key) bool {
	return slices.ContainsFunc(d.Ops, func(op Op) bool { return op.Key == k })
}

// Repinned are operations of the draft as they apply to a view. A repeat gives a content a new revision, so those
// that name the old one name the new one instead.
func (d *Draft) Repinned(ops []Op, v *View) []Op {
	ops = slices.Clone(ops)
	for i := range ops {
		ops[i].repin(v.Get(ops[i].Key), d.AsOf)
	}
	return ops
}

func (op *Op) repin(c *Config, asOf uint64) {
	if c.LastChange() > asOf || op.Outdated() {
		return
	}
	pinned := op.IfRevision != nil && *op.IfRevision != 0
	present := c.Content(op.Gray.Name)
	if pinned && present != nil && present.Revision > asOf {
		op.IfRevision = new(present.Revision)
	}
	source := c.Content(op.Cause.Gray)
	if op.Cause.Kind == Promoted && source != nil && source.Revision > asOf {
		op.Cause.From = source.Revision
	}
}

// outdated is the IfRevision of an operation whose key a restore has changed. No content has it. AsOf cannot
// show that change, because a restore takes revisions back.
const outdated = math.MaxUint64

// Outdated reports whether a restore has made an operation of a draft stale for good.
func (op *Op) Outdated() bool { return op.IfRevision != nil && *op.IfRevision == outdated }

// Outdate makes an operation of a draft stale for good.
func (op *Op) Outdate() { op.IfRevision = new(uint64(outdated)) }

// Drafts ascend by id. The list is immutable.
type Drafts []*Draft

// Get is nil for an unknown id.
func (all Drafts) Get(id uint64) *Draft {
	i, found := slices.BinarySearchFunc(all, id, func(d *Draft, id uint64) int { return cmp.Compare(d.ID, id) })
	if !found {
		return nil
	}
	return all[i]
}

// Without is the list without the drafts that a function selects.
func (all Drafts) Without(selects func(*Draft) bool) Drafts {
	if !slices.ContainsFunc(all, selects) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), selects)
}

// Outcome is how a draft has ended. The numbers are stored.
type Outcome uint8

// The outcomes.
const (
	Approved Outcome = iota + 1
	Discarded
	Replaced
)

// Decision is what became of a draft. It is immutable.
type Decision struct {
	// Draft has only the operations of its first key, without texts, attributes and gray rules. Keys is how many it had.
	Draft   Draft
	Keys    uint32
	Outcome Outcome
	By      registry.Origin
	Reason  string
	// Time is in milliseconds since 1970.
	Time int64
	// Successor is the id of the draft that has replaced it.
	Successor uint64
}
