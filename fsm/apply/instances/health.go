package instances

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// This file keeps the health that requests gave a persistent instance apart from what its probes found.

// noteRequested records that a request has set the health of an instance that is about to replace old, which may be nil. Tools
// read an instance and send all of it back, so a request that repeats a probe's verdict is none.
func noteRequested(t *txn.Tx, old, in *registry.Instance) {
	if old == nil || old.Healthy || in.Healthy {
		in.SetUnhealthy = !in.Ephemeral && !in.Healthy && t.State.Rules().LastingEdits()
	}
}

// requestHealth sets the health of an instance that no session claims, and reports whether it changed.
func requestHealth(t *txn.Tx, key registry.InstanceKey, healthy bool) (visible bool) {
	old := t.Instances.Get(key)
	in := *old
	in.Healthy, visible = healthy, old.Healthy != healthy
	noteRequested(t, old, &in)
	if in.Lease != 0 {
		in.Grant = t.Position()
	}
	t.Instances.Replace(key.Service, old, &in, visible)
	return visible
}

// unprobed reports whether the verdict of a probe comes too late, since its cluster is no longer probed.
func unprobed(t *txn.Tx, key registry.InstanceKey) bool {
	c, _ := t.Services.Get(key.Service).Cluster(key.Cluster)
	return c.Checker.Type == registry.CheckNone && t.State.Rules().LastingEdits()
}

// EndProbes gives the persistent instances of a cluster whose probes have been turned off the health that was
// last requested for them.
func EndProbes(t *txn.Tx, k registry.ServiceKey, cluster string) {
	if !t.State.Rules().LastingEdits() {
		return
	}
	for _, shown := range slices.Clone(t.Services.Get(k).InCluster(cluster)) {
		if in := shown.Registered(); !in.Ephemeral {
			setHealth(t, k, in, !in.SetUnhealthy)
		}
	}
}
