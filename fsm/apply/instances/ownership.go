package instances

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// This file decides who owns an ephemeral instance: one session, or the beats, which
// have the empty session as their name. Whoever comes later owns it, and the others wait
// behind that one in state.Covered until it leaves.

// claim is what an owner puts at an address: its spec, checked and in the form in which
// it is stored.
type claim struct {
	owner    string
	spec     *registry.Spec
	timeouts registry.Timeouts
}

// take makes a session the owner of the instance at an address, which is not persistent,
// and puts what it publishes there. It tells whether a client can see a change.
func take(t *txn.Tx, k registry.ServiceKey, c claim) (visible bool) {
	old := t.Instances.Get(c.spec.Address.In(k))
	switch {
	case old == nil:
		t.Instances.Add(k, &registry.Instance{
			Spec: t.Texts.Spec(c.spec), Timeouts: c.timeouts, Session: c.owner, Generation: t.Position(),
		})
		return true
	case old.Session != c.owner:
		return takeOver(t, k, old, c, 0)
	case old.Spec.Equal(*c.spec):
		return false
	}
	in := *old
	in.Spec, in.Timeouts, in.Generation = t.Texts.Spec(c.spec), c.timeouts, t.Position()
	t.Instances.Replace(k, old, &in, true)
	return true
}

// takeOver puts a claim in place of another owner's, who waits from now on. lease is the
// number that beats need, 0 for a session.
func takeOver(t *txn.Tx, k registry.ServiceKey, old *registry.Instance, c claim, lease uint32) (visible bool) {
	key := ownKey(t, k, old)
	if deregistered(t, key) {
		defer startAnew(t, key, lastPendingCall(t, key))
	}
	if isMirror(t, old) {
		setCovered(t, key, t.State.Covered.Without(key, c.owner))
		return settleOwner(t, k, old, c, lease)
	}
	waiting := table.Claim{Session: old.Session, Spec: old.Spec, Timeouts: old.Timeouts}
	if old.Session == "" && t.State.Rules().SettlesClaims() {
		waiting.Until = claimEnd(t, &waiting)
	}
	list, dropped, lost := t.State.Covered.With(key, waiting, c.owner, registry.MaxCovered)
	setCovered(t, key, list)
	visible = settleOwner(t, k, old, c, lease)
	if lost {
		displace(t, dropped, key)
		settleWithdrawal(t, key, dropped)
	}
	return visible
}

// claimEnd is when a waiting claim of heartbeats ends, unless it is renewed.
func claimEnd(t *txn.Tx, c *table.Claim) int64 {
	return t.Now + int64(atLevel(t, c.Timeouts, c.Spec.Metadata).Delete)
}

// isMirror reports whether an instance only stands in for a client of another registry. It
// must not wait behind that client: it would return when the client shuts down.
func isMirror(t *txn.Tx, in *registry.Instance) bool {
	source, _ := in.Metadata.Get(registry.KeyMirror)
	return source != "" && in.Session == "" && t.State.Rules().EndsMirrors()
}

// settleOwner replaces an instance's owner and content, without a word about covered ones.
func settleOwner(t *txn.Tx, k registry.ServiceKey, old *registry.Instance, c claim, lease uint32) (visible bool) {
	in := *old
	in.Session, in.Timeouts, in.Generation = c.owner, c.timeouts, t.Position()
	in.Lease, in.Grant = lease, registry.Position{}
	if lease != 0 {
		in.Grant = in.Generation
	}
	if visible = !old.Spec.Equal(*c.spec); visible {
		in.Spec = t.Texts.Spec(c.spec)
	}
	t.Instances.Replace(k, old, &in, visible)
	return visible
}

// letGo takes a session's claim off the instance at an address.
func letGo(t *txn.Tx, k registry.ServiceKey, a registry.Address, session string) (visible bool) {
	old := t.Instances.Get(a.In(k))
	if old.Session == session {
		return succeed(t, k, old)
	}
	key := ownKey(t, k, old)
	setCovered(t, key, t.State.Covered.Without(key, session))
	return false
}

// succeed carries out that an instance's owner leaves: the newest of those that wait
// becomes the owner, with what it had put, beats with a lease of their own from now on.
// When nobody waits the instance goes.
func succeed(t *txn.Tx, k registry.ServiceKey, old *registry.Instance) (visible bool) {
	key := ownKey(t, k, old)
	list := t.State.Covered[key]
	for len(list) > 0 {
		next := &list[0]
		list = list[1:]
		if next.Until != 0 && next.Until <= t.Now {
			continue // its heartbeats stopped while it waited
		}
		lease := uint32(0)
		if next.Session == "" {
			if lease = t.State.Leases.Lowest(); lease == 0 {
				continue // there are more beating instances than leases
			}
		}
		setCovered(t, key, list)
		return settleOwner(t, k, old, claim{next.Session, &next.Spec, next.Timeouts}, lease)
	}
	setCovered(t, key, nil)
	t.Instances.Remove(k, old)
	return true
}

// HeartbeatRenew applies a command.HeartbeatRenew.
func HeartbeatRenew(t *txn.Tx, c command.HeartbeatRenew) command.Result {
	if i := t.State.Covered.Heartbeats(c.Key); i >= 0 {
		list := slices.Clone(t.State.Covered[c.Key])
		list[i].Until = claimEnd(t, &list[i])
		setCovered(t, ownKey(t, c.Key.Service, t.Instances.Get(c.Key)), list)
	}
	return t.Done(false)
}

// end takes an instance, which is about to be removed, away from all its owners.
func end(t *txn.Tx, k registry.ServiceKey, old *registry.Instance) {
	key := ownKey(t, k, old)
	for _, id := range claimants(t, key) {
		dropWithdrawal(t, key, id)
	}
	list := t.State.Covered[key]
	setCovered(t, key, nil)
	if old.Session != "" {
		lose(t, old.Session, key)
	}
	for i := range list {
		if list[i].Session != "" {
			lose(t, list[i].Session, key)
		}
	}
}

// ownKey is the key of an instance that is there, in the state's own texts: those of a
// command are parts of its whole entry.
func ownKey(t *txn.Tx, k registry.ServiceKey, in *registry.Instance) registry.InstanceKey {
	return in.Address.In(t.Services.Get(k).Key)
}

// setCovered replaces the list of those that wait, and keeps the sum.
func setCovered(t *txn.Tx, key registry.InstanceKey, list []table.Claim) {
	before := t.State.Covered[key]
	if len(before) == 0 && len(list) == 0 {
		return
	}
	if len(before) > 0 {
		t.DropRecord(state.AppendCovered(t.Scratch(), key, before))
	}
	if len(list) > 0 {
		t.AddRecord(state.AppendCovered(t.Scratch(), key, list))
	}
	t.State.Covered.Set(key, list)
	t.State.CountClaims(before, -1)
	t.State.CountClaims(list, 1)
}

// putBack registers an instance that a session owns: beats take it over, with a lease.
func putBack(t *txn.Tx, k registry.ServiceKey, old *registry.Instance, spec *registry.Spec,
	timeouts registry.Timeouts) command.Result {
	lease := t.State.Leases.Lowest()
	if lease == 0 {
		return t.Refuse(errNoLease)
	}
	return t.Done(takeOver(t, k, old, claim{"", spec, timeouts}, lease))
}
