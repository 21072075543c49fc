package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func (t *Tx) register(c command.Register) command.Result {
	if err := registry.ValidateServiceKey(c.Service); err != nil {
		return t.refuse(err)
	}
	return t.put(c.Service, &c.Spec, c.FromBeat)
}

func (t *Tx) update(c command.Update) command.Result {
	svc := t.service(c.Service)
	if svc == nil {
		return t.refuse(registry.ErrServiceNotFound)
	}
	if !inAnyCluster(svc, &c.Spec) {
		return t.refuse(registry.ErrInstanceNotFound)
	}
	return t.put(c.Service, &c.Spec, false)
}

// inAnyCluster tells whether one of the service's clusters has an instance with the
// spec's ip, port and kind: that is all that an update asks for (Nacos 1.4.7).
func inAnyCluster(svc *registry.Service, spec *registry.Spec) bool {
	a := spec.Address
	for i := range svc.Clusters {
		a.Cluster = svc.Clusters[i].Name
		if in := svc.Instance(a); in != nil && in.Ephemeral == spec.Ephemeral {
			return true
		}
	}
	return false
}

// normal checks a spec and gives it the form in which it is stored. Weights that the
// edge should have refused for their size are clamped, what is no weight at all is not.
func normal(s *registry.Spec) (registry.Timeouts, error) {
	if s.Weight > 0 {
		s.Weight = registry.ClampWeight(s.Weight)
	}
	if _, err := registry.ValidateLoggedSpec(*s); err != nil {
		return registry.Timeouts{}, err
	}
	timeouts, _, err := registry.ParseTimeouts(s.Metadata)
	return timeouts, err
}

// put registers an instance, new or in place of the one with its address.
func (t *Tx) put(k registry.ServiceKey, spec *registry.Spec, fromBeat bool) command.Result {
	timeouts, err := normal(spec)
	if err != nil {
		return t.refuse(err)
	}
	svc := t.service(k)
	var old *registry.Instance
	if svc != nil {
		old = svc.Instance(spec.Address)
	}
	if old == nil {
		return t.putNew(k, svc, spec, timeouts, fromBeat)
	}
	if fromBeat {
		return t.done(false)
	}
	if old.Ephemeral != spec.Ephemeral {
		return t.refuse(mismatch(old))
	}
	if old.Session != "" {
		own := *spec // else every registration would pay for a spec on the heap
		return ownership{t}.putBack(k, old, &own, timeouts)
	}
	in := *old
	in.Timeouts = timeouts
	in.Generation = t.position()
	if in.Lease != 0 {
		in.Grant = in.Generation
	}
	visible := !old.Spec.Equal(*spec)
	if visible {
		in.Spec = t.texts.Spec(spec)
	}
	t.replace(k, old, &in, visible)
	return t.done(visible)
}

func mismatch(in *registry.Instance) *registry.Error {
	if in.Ephemeral {
		return registry.ErrKindMismatch.Because("instance is registered as ephemeral")
	}
	return registry.ErrKindMismatch.Because("instance is registered as persistent")
}

// position is the place of the command at work in the log.
func (t *Tx) position() registry.Position {
	return registry.Position{Index: t.index, Seq: t.seq}
}

// putNew registers an instance at a free address of a service, nil when that is new too.
func (t *Tx) putNew(k registry.ServiceKey, svc *registry.Service, spec *registry.Spec,
	timeouts registry.Timeouts, fromBeat bool) command.Result {
	key := spec.Address.In(k)
	if fromBeat && t.buried(key) {
		return t.refuse(registry.ErrTombstoned)
	}
	if err := room(svc, spec.Cluster); err != nil {
		return t.refuse(err)
	}
	in := &registry.Instance{Spec: t.texts.Spec(spec), Timeouts: timeouts, Generation: t.position()}
	if in.Ephemeral {
		if in.Lease = t.state.Leases.Lowest(); in.Lease == 0 {
			return t.refuse(errNoLease)
		}
		in.Grant = in.Generation
	}
	ownership{t}.add(k, in)
	return t.done(true)
}

var errNoLease = registry.ErrTooManyInstances.Because("no lease is free: the limit is " +
	strconv.Itoa(table.MaxLeases) + " ephemeral instances")

// replace puts a changed copy of an instance in its place.
func (t *Tx) replace(k registry.ServiceKey, old, in *registry.Instance, visible bool) {
	e := t.edit(k)
	t.state.Sum.Sub(t.hashInstance(e.key, old))
	t.state.Sum.Add(t.hashInstance(e.key, in))
	e.draft.Put(in)
	switch {
	case in.Lease != 0:
		t.state.Leases.Set(e.key, in)
		if in.Grant != old.Grant {
			t.granted(e.key, in)
		} else if in.Healthy != old.Healthy {
			t.flipped(in)
		}
	case old.Lease != 0: // a session took it over
		t.state.Leases.Release(old.Lease)
		t.released(old)
	}
	if visible {
		t.record(e, old, in)
		t.show(e)
	}
}

// remove takes an instance out of its service and returns the service's edit.
func (t *Tx) remove(k registry.ServiceKey, old *registry.Instance) *edit {
	e := t.edit(k)
	t.state.Sum.Sub(t.hashInstance(e.key, old))
	e.draft.Remove(old.Address, t.now)
	if old.Lease != 0 {
		t.state.Leases.Release(old.Lease)
		t.released(old)
	}
	t.record(e, old, nil)
	t.show(e)
	return e
}

func (t *Tx) deregister(c command.Deregister) command.Result {
	old := t.instance(c.Key)
	if old == nil {
		return t.done(false)
	}
	if (c.Kind == registry.KindEphemeral && !old.Ephemeral) || (c.Kind == registry.KindPersistent && old.Ephemeral) {
		return t.refuse(mismatch(old))
	}
	ownership{t}.end(c.Key.Service, old)
	e := t.remove(c.Key.Service, old)
	if old.Ephemeral {
		t.bury(old.Address.In(e.key), old.Timeouts.Interval)
	}
	return t.done(true)
}

// instance is an instance as it stands after the commands so far.
func (t *Tx) instance(k registry.InstanceKey) *registry.Instance {
	svc := t.service(k.Service)
	if svc == nil {
		return nil
	}
	return svc.Instance(k.Address())
}

func (t *Tx) patch(c command.Patch) command.Result {
	svc := t.service(c.Key.Service)
	if svc == nil {
		return t.refuse(registry.ErrServiceNotFound)
	}
	old := svc.Instance(c.Key.Address())
	if old == nil {
		return t.refuse(registry.ErrInstanceNotFound)
	}
	in := *old
	patched(&in.Spec, &c)
	timeouts, err := normal(&in.Spec)
	if err != nil {
		return t.refuse(err)
	}
	in.Timeouts = timeouts
	visible := !old.Spec.Equal(in.Spec)
	if visible {
		in.Spec = t.texts.Spec(&in.Spec)
	}
	if in.Lease != 0 {
		in.Grant = t.position()
	}
	if visible || in.Lease != 0 {
		t.replace(c.Key.Service, old, &in, visible)
	}
	return t.done(visible)
}

// patched sets the fields that a patch gives.
func patched(s *registry.Spec, c *command.Patch) {
	if c.Weight != nil {
		s.Weight = *c.Weight
	}
	if c.Enabled != nil {
		s.Enabled = *c.Enabled
	}
	if c.Healthy != nil {
		s.Healthy = *c.Healthy
	}
	if c.App != nil {
		s.App = *c.App
	}
	switch {
	case c.Metadata != nil && c.Merge:
		s.Metadata = s.Metadata.Merge(*c.Metadata)
	case c.Metadata != nil:
		s.Metadata = *c.Metadata
	}
}
