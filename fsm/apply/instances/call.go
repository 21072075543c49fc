package instances

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// A deregistration ends only the operators' values that are older than its call. This file finds the index that
// divides them; see command.Call.

var errCallUnplaced = registry.ErrGuardFailed.Because("an operator has changed the instance at about the time of its deregistration")

// calledAt is the index up to which a deregistration ends the values of a key. It takes over from those that
// still wait for a verdict there.
func calledAt(t *txn.Tx, key registry.InstanceKey, call command.Call) uint64 {
	return max(cmp.Or(call.Index, t.Index), lastPendingCall(t, key))
}

// lastPendingCall is the index of the last deregistration of a key that waits for a verdict, 0 if none does.
func lastPendingCall(t *txn.Tx, key registry.InstanceKey) (called uint64) {
	if len(t.State.Challenges) == 0 {
		return 0
	}
	for _, id := range claimants(t, key) {
		called = max(called, t.State.Challenges[registry.Claim{Key: key, Session: id}].Called)
	}
	return called
}

// leaveToVerdicts hands a deregistration to the challenges that it has to wait for.
func leaveToVerdicts(t *txn.Tx, key registry.InstanceKey, called uint64) {
	for _, id := range claimants(t, key) {
		c := t.State.Challenges[registry.Claim{Key: key, Session: id}]
		if c.Withdrawn && c.Called < t.Dated(called) {
			c.Called = called
			putChallenge(t, c)
		}
	}
}

// unplaced reports whether a key has a value that may be older or newer than a call.
func unplaced(t *txn.Tx, key registry.InstanceKey, call command.Call) bool {
	if !call.AtLeast {
		return false
	}
	if o := t.State.Overrides.Get(key); o != nil && max(o.EnabledAt, o.ValuesAt) > call.Index {
		return true
	}
	e := t.Edits.Get(key)
	return e != nil && max(e.SetAt.Weight, e.SetAt.Enabled, e.SetAt.Healthy, e.SetAt.App, e.SetAt.Metadata) > call.Index
}

// publishUnplaced is unplaced for all that a publish withdraws, also from its client's earlier connections.
func publishUnplaced(t *txn.Tx, c *command.SessionPublish, claims []claim, dropped []registry.Address) bool {
	if !c.Call.AtLeast || t.State.Overrides.Len()+t.State.Edits.Len() == 0 {
		return false
	}
	open := func(a registry.Address) bool { return unplaced(t, a.In(c.Service), c.Call) }
	if slices.ContainsFunc(dropped, open) {
		return true
	}
	if !c.Batch {
		return false
	}
	var rivals []string
	for _, a := range dropped {
		rivals = append(rivals, rivalsOf(t, a.In(c.Service), &c.Session)...)
	}
	for i := range claims {
		rivals = append(rivals, rivalsOf(t, claims[i].spec.In(c.Service), &c.Session)...)
	}
	return slices.ContainsFunc(leftOut(t, c.Service, rivals, claims), func(left registry.Claim) bool { return open(left.Key.Address()) })
}

// dateEdit notes that a patch has just set the fields that it names, even to the values that they had.
func dateEdit(t *txn.Tx, e *registry.InstanceEdit, p *command.Patch, named command.Fields) {
	now := t.Dated(t.Index)
	if named&command.FieldWeight != 0 && p.Weight != nil {
		e.SetAt.Weight = now
	}
	if named&command.FieldEnabled != 0 && p.Enabled != nil {
		e.SetAt.Enabled = now
	}
	if named&command.FieldHealthy != 0 && p.Healthy != nil {
		e.SetAt.Healthy = now
	}
	if named&command.FieldApp != 0 && p.App != nil {
		e.SetAt.App = now
	}
	if named&command.FieldMetadata != 0 && p.Metadata != nil && len(*p.Metadata) > 0 {
		e.SetAt.Metadata = now
	}
}
