package apply

import (
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// ownership carries out who owns an ephemeral instance: one session, or the beats, which
// have the empty session as their name. Whoever comes later owns it, and the others wait
// behind that one in state.Covered until it leaves.
type ownership struct{ *Tx }

// claim is what an owner puts at an address: its spec, checked and in the form in which
// it is stored.
type claim struct {
	owner    string
	spec     *registry.Spec
	timeouts registry.Timeouts
}

// take makes a session the owner of the instance at an address, which is not persistent,
// and puts what it publishes there. It tells whether a client can see a change.
func (o ownership) take(k registry.ServiceKey, c claim) (visible bool) {
	var old *registry.Instance
	if svc := o.service(k); svc != nil {
		old = svc.Instance(c.spec.Address)
	}
	switch {
	case old == nil:
		o.add(k, &registry.Instance{
			Spec: o.texts.Spec(c.spec), Timeouts: c.timeouts, Session: c.owner, Generation: o.position(),
		})
		return true
	case old.Session != c.owner:
		return o.takeOver(k, old, c, 0)
	case old.Spec.Equal(*c.spec):
		return false
	}
	in := *old
	in.Spec, in.Timeouts, in.Generation = o.texts.Spec(c.spec), c.timeouts, o.position()
	o.replace(k, old, &in, true)
	return true
}

// add puts an instance at a free address and takes the key's tombstone off.
func (o ownership) add(k registry.ServiceKey, in *registry.Instance) {
	e := o.edit(k)
	o.clear(in.Address.In(k))
	if in.WantsSnowflake() {
		in.SnowflakeID = e.draft.FreeSnowflake()
	}
	e.draft.Put(in)
	o.state.Sum.Add(o.hashInstance(e.key, in))
	if in.Lease != 0 {
		o.state.Leases.Set(e.key, in)
		o.granted(e.key, in)
	}
	o.record(e, nil, in)
	o.show(e)
}

// takeOver puts a claim in place of another owner's, who waits from now on. lease is the
// number that beats need, 0 for a session.
func (o ownership) takeOver(k registry.ServiceKey, old *registry.Instance, c claim, lease uint32) (visible bool) {
	key := o.ownKey(k, old)
	list, dropped, lost := o.state.Covered.With(key,
		table.Claim{Session: old.Session, Spec: old.Spec, Timeouts: old.Timeouts}, c.owner, registry.MaxCovered)
	o.setCovered(key, list)
	visible = o.settleOwner(k, old, c, lease)
	if lost {
		sessionWork{o.Tx}.lose(dropped, key)
	}
	return visible
}

// settleOwner replaces an instance's owner and content, without a word about covered ones.
func (o ownership) settleOwner(k registry.ServiceKey, old *registry.Instance, c claim, lease uint32) (visible bool) {
	in := *old
	in.Session, in.Timeouts, in.Generation = c.owner, c.timeouts, o.position()
	in.Lease, in.Grant = lease, registry.Position{}
	if lease != 0 {
		in.Grant = in.Generation
	}
	if visible = !old.Spec.Equal(*c.spec); visible {
		in.Spec = o.texts.Spec(c.spec)
	}
	o.replace(k, old, &in, visible)
	return visible
}

// letGo takes a session's claim off the instance at an address.
func (o ownership) letGo(k registry.ServiceKey, a registry.Address, session string) (visible bool) {
	old := o.service(k).Instance(a)
	if old.Session == session {
		return o.succeed(k, old)
	}
	key := o.ownKey(k, old)
	o.setCovered(key, o.state.Covered.Without(key, session))
	return false
}

// succeed carries out that an instance's owner leaves: the newest of those that wait
// becomes the owner, with what it had put, beats with a lease of their own from now on.
// When nobody waits the instance goes.
func (o ownership) succeed(k registry.ServiceKey, old *registry.Instance) (visible bool) {
	key := o.ownKey(k, old)
	list := o.state.Covered[key]
	for len(list) > 0 {
		next := &list[0]
		list = list[1:]
		lease := uint32(0)
		if next.Session == "" {
			if lease = o.state.Leases.Lowest(); lease == 0 {
				continue // there are more beating instances than leases
			}
		}
		o.setCovered(key, list)
		return o.settleOwner(k, old, claim{next.Session, &next.Spec, next.Timeouts}, lease)
	}
	o.setCovered(key, nil)
	o.remove(k, old)
	return true
}

// end takes an instance, which is about to be removed, away from all its owners.
func (o ownership) end(k registry.ServiceKey, old *registry.Instance) {
	key := o.ownKey(k, old)
	list := o.state.Covered[key]
	o.setCovered(key, nil)
	if old.Session != "" {
		sessionWork{o.Tx}.lose(old.Session, key)
	}
	for i := range list {
		if list[i].Session != "" {
			sessionWork{o.Tx}.lose(list[i].Session, key)
		}
	}
}

// ownKey is the key of an instance that is there, in the state's own texts: those of a
// command are parts of its whole entry.
func (o ownership) ownKey(k registry.ServiceKey, in *registry.Instance) registry.InstanceKey {
	return in.Address.In(o.service(k).Key)
}

// setCovered replaces the list of those that wait, and keeps the sum.
func (o ownership) setCovered(key registry.InstanceKey, list []table.Claim) {
	before := o.state.Covered[key]
	if len(before) == 0 && len(list) == 0 {
		return
	}
	o.sumCovered(key, before, false)
	o.sumCovered(key, list, true)
	o.state.Covered.Set(key, list)
}

func (o ownership) sumCovered(key registry.InstanceKey, list []table.Claim, came bool) {
	if len(list) > 0 {
		o.buf = state.AppendCovered(o.buf[:0], key, list)
		o.sumRecord(o.buf, came)
	}
}

// putBack registers an instance that a session owns: beats take it over, with a lease.
func (o ownership) putBack(k registry.ServiceKey, old *registry.Instance, spec *registry.Spec, timeouts registry.Timeouts) command.Result {
	lease := o.state.Leases.Lowest()
	if lease == 0 {
		return o.refuse(errNoLease)
	}
	return o.done(o.takeOver(k, old, claim{"", spec, timeouts}, lease))
}
