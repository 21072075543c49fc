// Package instances applies the commands that change instances: registrations, patches, health,
// evictions, and the sessions that own instances. It is pure, like package apply.
package instances

import (
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Register applies a command.Register.
func Register(t *txn.Tx, c command.Register) command.Result {
	if err := registry.ValidateServiceKey(c.Service); err != nil {
		return t.Refuse(err)
	}
	if c.FromBeat {
		t.Timeline.Cause = timeline.ByBeat
	}
	if c.Named != 0 {
		if takesEdits(t, c.Spec.In(c.Service)) {
			return edit(t, patchOf(c.Service, c.Spec, c.Named))
		}
		keepID(t, c.Service, &c.Spec)
	}
	result := put(t, c.Service, &c.Spec, c.FromBeat, c.OverGRPC)
	// A gRPC client may only be repeating itself, which its node has to decide.
	if !c.Spec.Enabled && !c.FromBeat && !c.OverGRPC && result.Err == nil && t.State.Rules().LastingEdits() {
		result.Changed = endEnabling(t, c.Spec.In(c.Service)) || result.Changed
	}
	return result
}

// Update applies a command.Update.
func Update(t *txn.Tx, c command.Update) command.Result {
	if c.Named != 0 {
		if takesEdits(t, c.Spec.In(c.Service)) {
			return edit(t, patchOf(c.Service, c.Spec, c.Named))
		}
		keepID(t, c.Service, &c.Spec)
	}
	svc := t.Services.Get(c.Service)
	if svc == nil {
		return t.Refuse(registry.ErrServiceNotFound)
	}
	if !inAnyCluster(svc, &c.Spec) {
		return t.Refuse(registry.ErrInstanceNotFound)
	}
	return put(t, c.Service, &c.Spec, false, false)
}

// keepID gives the spec of a PUT, which cannot name one, the id that the instance's client chose.
func keepID(t *txn.Tx, k registry.ServiceKey, spec *registry.Spec) {
	if old := t.Instances.Get(spec.In(k)); old != nil {
		spec.InstanceID = old.InstanceID
	}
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

// put registers an instance, new or in place of the one with its address.
func put(t *txn.Tx, k registry.ServiceKey, spec *registry.Spec, fromBeat, overGRPC bool) command.Result {
	timeouts, err := normal(t, spec)
	if err != nil {
		return t.Refuse(err)
	}
	overGRPC = overGRPC && !spec.Ephemeral
	svc := t.Services.Get(k)
	var old *registry.Instance
	if svc != nil {
		old = svc.Instance(spec.Address).Registered()
	}
	if old == nil {
		return putNew(t, k, svc, spec, timeouts, fromBeat, overGRPC)
	}
	if fromBeat {
		return t.Done(false)
	}
	if old.Ephemeral != spec.Ephemeral {
		return t.Refuse(mismatch(old))
	}
	if old.Session != "" {
		own := *spec // else every registration would pay for a spec on the heap
		return putBack(t, k, old, &own, timeouts)
	}
	in := *old
	in.Timeouts = timeouts
	in.Generation = t.Position()
	if in.Lease != 0 {
		in.Grant = in.Generation
	}
	visible := !old.Spec.Equal(*spec)
	if visible {
		in.Spec = t.Texts.Spec(spec)
	}
	in.OverGRPC = overGRPC || old.OverGRPC // its client may still repeat its own registration
	noteRequested(t, old, &in)
	t.Instances.Replace(k, old, &in, visible)
	return t.Done(visible)
}

// putNew registers an instance at a free address of a service, nil when that is new too.
func putNew(t *txn.Tx, k registry.ServiceKey, svc *registry.Service, spec *registry.Spec,
	timeouts registry.Timeouts, fromBeat, overGRPC bool) command.Result {
	key := spec.Address.In(k)
	// Tombstones end by the log's time. While that is in the future, only a registration brings an instance back.
	if fromBeat && t.Tombstones.Has(key) {
		return t.Refuse(registry.ErrTombstoned)
	}
	if err := room(svc, spec.Cluster); err != nil {
		return t.Refuse(err)
	}
	in := &registry.Instance{Spec: t.Texts.Spec(spec), Timeouts: timeouts, Generation: t.Position(), OverGRPC: overGRPC}
	noteRequested(t, nil, in)
	if in.Ephemeral {
		if in.Lease = t.State.Leases.Lowest(); in.Lease == 0 {
			return t.Refuse(errNoLease)
		}
		in.Grant = in.Generation
	}
	t.Instances.Add(k, in)
	return t.Done(true)
}

var errNoLease = registry.ErrTooManyInstances.Because("no lease is free: the limit is " +
	strconv.Itoa(table.MaxLeases) + " ephemeral instances")

// Deregister applies a command.Deregister.
func Deregister(t *txn.Tx, c command.Deregister) command.Result {
	if unplaced(t, c.Key, c.Call) {
		return t.Refuse(errCallUnplaced)
	}
	called := calledAt(t, c.Key, c.Call)
	old := t.Instances.Get(c.Key)
	if old == nil {
		clearOperatorValues(t, c.Key, called)
		return t.Done(false)
	}
	if (c.Kind == registry.KindEphemeral && !old.Ephemeral) || (c.Kind == registry.KindPersistent && old.Ephemeral) {
		return t.Refuse(mismatch(old))
	}
	if c.ByClient && claimedBySession(t, c.Key) {
		return t.Done(withdrawHeartbeats(t, &c, called))
	}
	end(t, c.Key.Service, old)
	e := t.Instances.Remove(c.Key.Service, old)
	clearOperatorValues(t, c.Key, called)
	if old.Ephemeral {
		t.Tombstones.Add(old.Address.In(e.Key), old.Timeouts.Interval)
	}
	return t.Done(true)
}

// withdrawHeartbeats is an SDK's deregistration of an instance that sessions claim.
func withdrawHeartbeats(t *txn.Tx, c *command.Deregister, called uint64) (visible bool) {
	claimed := slices.Contains(claimants(t, c.Key), "")
	visible = letGo(t, c.Key.Service, c.Key.Address(), "")
	if c.ClientIP != "" {
		challenge(t, c.Key, &registry.SessionInfo{ClientIP: c.ClientIP}, called)
	}
	if claimed {
		completeDeregistration(t, c.Key, called)
	}
	return visible
}

// Patch applies a command.Patch.
func Patch(t *txn.Tx, c command.Patch) command.Result {
	if c.Lasting {
		return lastingPatch(t, c)
	}
	if takesEdits(t, c.Key) {
		return edit(t, &c)
	}
	svc := t.Services.Get(c.Key.Service)
	if svc == nil {
		return t.Refuse(registry.ErrServiceNotFound)
	}
	old := t.Instances.Get(c.Key)
	if old == nil {
		return t.Refuse(registry.ErrInstanceNotFound)
	}
	in := *old
	patched(&in.Spec, &c)
	timeouts, err := normal(t, &in.Spec)
	if err != nil {
		return t.Refuse(err)
	}
	in.Timeouts = timeouts
	visible := !old.Spec.Equal(in.Spec)
	if visible {
		in.Spec = t.Texts.Spec(&in.Spec)
	}
	if in.Lease != 0 {
		in.Grant = t.Position()
	}
	if c.Healthy != nil {
		noteRequested(t, old, &in)
	}
	if visible || in.Lease != 0 || in.SetUnhealthy != old.SetUnhealthy {
		t.Instances.Replace(c.Key.Service, old, &in, visible)
	}
	return t.Done(visible)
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
