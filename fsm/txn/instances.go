package txn

import (
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
)

// Instances adds, replaces and removes instances. Every change of an instance passes here.
type Instances struct{ tx *Tx }

// Get is an instance as it stands after the commands so far, nil when it is not there.
func (i Instances) Get(k registry.InstanceKey) *registry.Instance {
	svc := i.tx.Services.Get(k.Service)
	if svc == nil {
		return nil
	}
	return svc.Instance(k.Address())
}

// Add puts an instance at a free address and takes the key's tombstone off.
func (i Instances) Add(k registry.ServiceKey, in *registry.Instance) {
	t := i.tx
	e := t.Services.Edit(k)
	t.Tombstones.drop(in.Address.In(k))
	if in.WantsSnowflake() {
		in.SnowflakeID = e.Draft.FreeSnowflake()
	}
	t.AddRecord(codec.AppendInstance(t.Scratch(), e.Key, in))
	i.moveLease(e.Key, nil, in)
	e.Draft.Put(in)
	t.Services.instanceChanged(e, nil, in)
}

// Replace puts a changed copy of an instance in its place; visible tells that its spec differs.
func (i Instances) Replace(k registry.ServiceKey, old, in *registry.Instance, visible bool) {
	t := i.tx
	e := t.Services.Edit(k)
	t.DropRecord(codec.AppendInstance(t.Scratch(), e.Key, old))
	t.AddRecord(codec.AppendInstance(t.Scratch(), e.Key, in))
	i.moveLease(e.Key, old, in)
	e.Draft.Put(in)
	if visible {
		t.Services.instanceChanged(e, old, in)
	}
}

// Remove takes an instance out of its service and returns the service's edit.
func (i Instances) Remove(k registry.ServiceKey, old *registry.Instance) *Edit {
	t := i.tx
	e := t.Services.Edit(k)
	t.DropRecord(codec.AppendInstance(t.Scratch(), e.Key, old))
	i.moveLease(e.Key, old, nil)
	t.Services.instanceChanged(e, e.Draft.Remove(old.Address, t.Now), nil)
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
