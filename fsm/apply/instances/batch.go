package instances

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// merged is an instance that a MetadataBatch found, before and after.
type merged struct{ old, next *registry.Instance }

// MetadataBatch applies a command.MetadataBatch.
// It works all instances out before it changes one: a result that is not
// valid refuses the whole command.
func MetadataBatch(t *txn.Tx, c command.MetadataBatch) command.Result {
	svc := t.Services.Get(c.Service)
	if svc == nil {
		return t.Done(false)
	}
	result := t.Done(false)
	var work []merged
	var edits []registry.InstanceEdit
	for _, old := range found(svc, &c) {
		result.Touched = append(result.Touched, registry.Target{Address: old.Address, Ephemeral: old.Ephemeral})
		if c.Lasting || takesEdits(t, old.In(c.Service)) {
			e, err := batchEdit(t, &c, old)
			if err != nil {
				return t.Refuse(err)
			}
			edits = append(edits, e)
			continue
		}
		next := *old
		if c.Delete {
			next.Metadata = old.Metadata.Without(c.Metadata)
		} else {
			next.Metadata = old.Metadata.Merge(c.Metadata)
		}
		timeouts, err := normal(t, &next.Spec)
		if err != nil {
			return t.Refuse(err)
		}
		if next.Metadata.Equal(old.Metadata) {
			continue
		}
		// The leader counts by the timeouts that came with the grant.
		changed := atLevel(t, timeouts, next.Metadata) != atLevel(t, old.Timeouts, old.Metadata)
		if changed && next.Lease != 0 {
			next.Grant = t.Position()
		}
		next.Timeouts = timeouts
		work = append(work, merged{old, &next})
	}
	for _, m := range work {
		m.next.Spec = t.Texts.Spec(&m.next.Spec)
		t.Instances.Replace(c.Service, m.old, m.next, true)
	}
	result.Changed = len(work) > 0
	for _, e := range edits {
		result.Changed = t.Edits.Set(e) || result.Changed
	}
	return result
}

// found lists the instances that a MetadataBatch names, each once, in the order of its
// targets, or all of its kind in the order of addresses.
func found(svc *registry.Service, c *command.MetadataBatch) []*registry.Instance {
	var list []*registry.Instance
	if len(c.Targets) == 0 {
		for _, in := range svc.Instances() {
			if c.Kind == registry.AnyKind || (c.Kind == registry.KindEphemeral) == in.Ephemeral {
				list = append(list, in.Registered())
			}
		}
		return list
	}
	seen := make(map[registry.Target]bool, len(c.Targets))
	for _, target := range c.Targets {
		in := svc.Instance(target.Address)
		if in == nil || in.Ephemeral != target.Ephemeral || seen[target] {
			continue
		}
		seen[target] = true
		list = append(list, in.Registered())
	}
	return slices.Clip(list)
}

// HealthBatch applies a command.HealthBatch.
func HealthBatch(t *txn.Tx, c command.HealthBatch) command.Result {
	if c.Term != t.Term {
		return t.Skipped(len(c.Items), false)
	}
	skipped, changed := 0, false
	for i, item := range c.Items {
		key, old := t.State.Leases.At(item.Lease, item.Grant)
		if old == nil {
			skipped++
			continue
		}
		cause := timeline.BySilence
		if item.Healthy {
			cause = timeline.ByBeat
		}
		t.Timeline.Item(i, cause)
		if !item.Healthy && t.State.Rules().SettlesClaims() && claimedBySession(t, old.In(key)) {
			changed = succeed(t, key, old) || changed // a connected client must not be shown as unhealthy
			continue
		}
		changed = setHealth(t, key, old, item.Healthy) || changed
	}
	return t.Skipped(skipped, changed)
}

// ProbeBatch applies a command.ProbeBatch.
func ProbeBatch(t *txn.Tx, c command.ProbeBatch) command.Result {
	if c.Term != t.Term {
		return t.Skipped(len(c.Items), false)
	}
	skipped, changed := 0, false
	for _, item := range c.Items {
		old := t.Instances.Get(item.Key)
		if old == nil || old.Ephemeral || old.Generation != item.Generation || unprobed(t, item.Key) {
			skipped++
			continue
		}
		t.Timeline.Cause = timeline.ByProbe
		changed = setHealth(t, item.Key.Service, old, item.Healthy) || changed
	}
	return t.Skipped(skipped, changed)
}

func setHealth(t *txn.Tx, k registry.ServiceKey, old *registry.Instance, healthy bool) (changed bool) {
	if old.Healthy == healthy {
		return false
	}
	in := *old
	in.Healthy = healthy
	t.Instances.Replace(k, old, &in, true)
	return true
}

// EvictBatch applies a command.EvictBatch.
func EvictBatch(t *txn.Tx, c command.EvictBatch) command.Result {
	if c.Term != t.Term {
		return t.Skipped(len(c.Items), false)
	}
	skipped, changed := 0, false
	for i, item := range c.Items {
		key, old := t.State.Leases.At(item.Number, item.Grant)
		if old == nil {
			skipped++
			continue
		}
		t.Timeline.Item(i, timeline.BySilence)
		changed = succeed(t, key, old) || changed
	}
	return t.Skipped(skipped, changed)
}
