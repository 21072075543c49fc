package linker

import (
	"context"
	"math"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const (
	// A command ends between two services after batchBytes of memory, which is more than their encoding. It ends inside a service only
	// after maxBatchBytes, because consumers would get a list that the source never had.
	batchBytes, maxBatchBytes = 256 << 10, 640 << 10
	// bulkChanges is how many instances one response may change with a timeline event for each.
	bulkChanges = 256
)

// batch collects the changes of one mirror, and commits them in commands of bounded size.
type batch struct {
	keeper   *keeper
	services []mirror.Change
	bytes    int64
	changes  int // in all its commands

	room usage.MirrorRoom
	// gaps counts what was left out, and problem says why.
	gaps    mirror.Gaps
	problem string
}

func (k *keeper) newBatch() *batch {
	return &batch{keeper: k, room: k.opts.Limits.MirrorRoom(k.namespace)}
}

// put adds or replaces an instance of a service that need not exist. Health, weight and a drain cross even if the rest cannot.
func (b *batch) put(ctx context.Context, svc *registry.Service, spec registry.Spec) error {
	old := svc.Instance(spec.Address).Registered()
	if old != nil && old.Spec.Equal(spec) {
		return nil
	}
	if err := b.makeWay(ctx, svc.Key); err != nil {
		return err
	}
	if admitted := b.admit(svc, old, &spec); !admitted && old == nil {
		b.gaps.Add(mirror.Gaps{Missing: 1, In: mirror.Bit(svc.Key.Grouped)})
		return nil
	} else if !admitted {
		b.gaps.Add(mirror.Gaps{Outdated: 1, In: mirror.Bit(svc.Key.Grouped)})
		spec.Metadata, spec.App, spec.InstanceID = old.Metadata, old.App, old.InstanceID
	}
	if old == nil || !old.Spec.Equal(spec) {
		c := b.change(svc.Key, &spec)
		c.Put = append(c.Put, spec)
	}
	return nil
}

// admit takes the room for an instance.
func (b *batch) admit(svc *registry.Service, old *registry.Instance, spec *registry.Spec) bool {
	if _, err := registry.ValidateLoggedSpec(*spec); err != nil { // an override can add to metadata that is at its limit
		b.problem = "they exceed a limit of instances, such as that of metadata"
		return false
	}
	need := registry.Amount{Instances: 1, Bytes: usage.Instance(spec)}
	if old != nil {
		need = registry.Amount{Bytes: need.Bytes - usage.Instance(&old.Spec)}
	} else if svc.Len() == 0 && !b.within(svc.Key) && b.keeper.opts.State.Service(svc.Key) == nil {
		borrowers := int64(b.keeper.opts.Records.Fallbacks().Lends(svc.Key.Namespace))
		need = need.Plus(registry.Amount{Services: 1, Bytes: usage.NewService(svc.Key) + usage.NewCluster(spec.Cluster) + borrowers*usage.NewBorrower(svc.Key)})
	}
	free := b.room.Free
	if need.Bytes > free.Bytes-b.room.Reserved && !b.keeper.needs(svc.Key) {
		free.Bytes = 0
	}
	if need.Instances > max(free.Instances, 0) || need.Services > max(free.Services, 0) || need.Bytes > max(free.Bytes, 0) {
		b.problem = "there is no room under " + b.room.Limit
		return false
	}
	b.room.Free = b.room.Free.Plus(registry.Amount{Instances: -need.Instances, Services: -need.Services, Bytes: -need.Bytes})
	return true
}

func (b *batch) remove(ctx context.Context, svc *registry.Service, in *registry.Instance) error {
	if err := b.makeWay(ctx, svc.Key); err != nil {
		return err
	}
	c := b.change(svc.Key, &registry.Spec{Address: in.Address})
	c.Remove = append(c.Remove, in.Address)
	b.room.Free = b.room.Free.Plus(registry.Amount{Instances: 1, Bytes: usage.Instance(&in.Registered().Spec)})
	return nil
}

func (b *batch) within(k registry.ServiceKey) bool {
	return len(b.services) > 0 && b.services[len(b.services)-1].Key == k
}

// makeWay commits a batch that is too full for a change of a service.
func (b *batch) makeWay(ctx context.Context, k registry.ServiceKey) error {
	if b.bytes >= maxBatchBytes || b.bytes >= batchBytes && !b.within(k) {
		return b.commit(ctx)
	}
	return nil
}

// change is the part of the command to which the caller adds a spec.
func (b *batch) change(k registry.ServiceKey, spec *registry.Spec) *mirror.Change {
	if !b.within(k) {
		b.services, b.bytes = append(b.services, mirror.Change{Key: k}), b.bytes+usage.NewService(k)
	}
	b.changes, b.bytes = b.changes+1, b.bytes+usage.Instance(spec)
	return &b.services[len(b.services)-1]
}

// commit writes the changes so far, with the keeper's record.
func (b *batch) commit(ctx context.Context) error {
	k := b.keeper
	result, err := k.journal.commit(ctx, mirror.Update{Mirrors: []mirror.Mirror{k.record}, Services: b.services, Bulk: b.changes > bulkChanges})
	b.services, b.bytes = nil, 0
	b.room = k.opts.Limits.MirrorRoom(k.namespace)
	if err != nil || result.Skipped == 0 {
		return err
	}
	skipped := mirror.Gaps{Missing: uint32(result.Skipped), In: math.MaxUint64}
	b.gaps.Add(skipped)
	k.record.Add(skipped) // the response may have ended already
	b.problem = "their service is at its limit of instances or clusters"
	k.record.Problem = b.problem
	return b.commit(ctx)
}
