package txn

import (
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Instances adds, replaces and removes instances. Every change of an instance passes here.
// Its methods take and return instances as their clients registered them; it applies edits and
// overrides to what it puts into a service.
type Instances struct{ tx *Tx }

// Get is an instance as it stands after the commands so far, nil when it is not there.
func (i Instances) Get(k registry.InstanceKey) *registry.Instance {
	svc := i.tx.Services.Get(k.Service)
	if svc == nil {
		return nil
	}
	return svc.Instance(k.Address()).Registered()
}

// Add puts an instance at a free address and takes the key's tombstone off.
func (i Instances) Add(k registry.ServiceKey, in *registry.Instance) {
	t := i.tx
	e := t.Services.Edit(k)
	t.Tombstones.drop(in.Address.In(k))
	t.Edits.resume(in.Address.In(k), in)
	if in.WantsSnowflake() {
		in.SnowflakeID = e.Draft.FreeSnowflake()
	}
	if t.Timeline.enabled() {
		in.Since, in.Origin = t.Now, t.Timeline.origin
	}
	t.AddRecord(codec.AppendInstance(t.Scratch(), e.Key, in))
	t.State.Ledger().Instance(k.Namespace, in, 1)
	i.moveLease(e.Key, nil, in)
	i.put(e, in, true)
}

// Replace puts a changed copy of an instance in its place; visible tells that its spec differs.
func (i Instances) Replace(k registry.ServiceKey, old, in *registry.Instance, visible bool) {
	t := i.tx
	e := t.Services.Edit(k)
	if t.Timeline.enabled() && visible {
		in.Modified = t.Index
	}
	if t.Timeline.enabled() && in.Generation != old.Generation {
		in.Origin = i.ownerOrigin(in)
	}
	t.DropRecord(codec.AppendInstance(t.Scratch(), e.Key, old))
	t.AddRecord(codec.AppendInstance(t.Scratch(), e.Key, in))
	t.State.Ledger().Instance(k.Namespace, in, 1)
	t.State.Ledger().Instance(k.Namespace, old, -1)
	i.moveLease(e.Key, old, in)
	i.put(e, in, visible)
}

// put publishes an instance under its key's edit and override.
func (i Instances) put(e *Edit, in *registry.Instance, visible bool) {
	shown := i.tx.State.Shown(in.Address.In(e.Key), in)
	before := e.Draft.Put(shown)
	// An edit's health counts only under a session, so a new owner alone can change what is shown.
	if visible || shown.Edit() != nil && before.Healthy != shown.Healthy {
		i.tx.Services.instanceChanged(e, before, shown)
		i.tx.Timeline.instanceChanged(e.Key, before.Edited(), shown.Edited())
	}
}

// ownerOrigin is the client behind a new generation of an instance. That is not the sender of
// the command when an owner that waited returns.
func (i Instances) ownerOrigin(in *registry.Instance) *registry.Origin {
	t := i.tx
	if s := t.State.Sessions.Peek(in.Session); s != nil {
		origin := s.Origin().Clean()
		return t.Texts.Origin(&origin)
	}
	if in.Session != "" || t.Kind == command.KindRegister || t.Kind == command.KindUpdate {
		return t.Timeline.origin
	}
	return nil
}

// Remove takes an instance out of its service and returns the service's edit.
func (i Instances) Remove(k registry.ServiceKey, old *registry.Instance) *Edit {
	t := i.tx
	e := t.Services.Edit(k)
	t.DropRecord(codec.AppendInstance(t.Scratch(), e.Key, old))
	if c := t.Timeline.Cause; c == timeline.ByConnection || c == timeline.ByNodeLost || c == timeline.BySilence {
		t.State.Ledger().Departs(old.Address.In(e.Key), &old.Spec, t.Now)
	}
	t.State.Ledger().Instance(k.Namespace, old, -1)
	i.moveLease(e.Key, old, nil)
	t.Services.instanceChanged(e, e.Draft.Remove(old.Address, t.Now), nil)
	t.Timeline.instanceChanged(e.Key, old, nil)
	t.Edits.retain(old.Address.In(k))
	return e
}

// moveLease makes the lease table and its observer follow a change from old to in, either of
// which may be nil.
func (i Instances) moveLease(k registry.ServiceKey, old, in *registry.Instance) {
	t := i.tx
	switch {
	case in != nil && in.Lease != 0:
		t.State.Leases.Set(k, in)
		if old == nil || in.Grant != old.Grant {
			t.Observer.LeaseGranted(state.LeaseOf(k, in))
		} else if in.Healthy != old.Healthy {
			t.Observer.LeaseFlipped(in.LeaseRef(), in.Healthy)
		}
	case old != nil && old.Lease != 0: // removed, or taken over by a session
		t.State.Leases.Release(old.Lease)
		t.Observer.LeaseReleased(old.LeaseRef())
	}
}
