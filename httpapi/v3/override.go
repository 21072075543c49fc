package v3

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// This API stores its values as edits of instances. Stored data can also have them as overrides, which would hide an edit.

const (
	// overrideReason marks the overrides that hold values of this API.
	overrideReason = "set through the Nacos v3 admin API"
	// maxConflicts bounds how often an edit is repeated after somebody else's came first.
	maxConflicts = 8
	// batchWriters bounds the commands in flight for one metadata batch.
	batchWriters = 128
)

// withdrawValues takes values out of the overrides that this API has made for some instances. Each gets a command of
// its own: after an error some may have changed, and repeating the request is safe.
func (h *Instances) withdrawValues(ctx context.Context, key registry.ServiceKey, targets []registry.Target, remove func(*registry.Override)) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(batchWriters)
	for _, t := range targets {
		if in := h.V2.Reader.Instance(t.In(key)); in != nil && madeHere(in.Override()) {
			group.Go(func() error { return h.editOverride(ctx, t.In(key), remove) })
		}
	}
	return group.Wait()
}

// editOverride commits the change of one override. The revision guard keeps concurrent edits of other fields.
func (h *Instances) editOverride(ctx context.Context, key registry.InstanceKey, remove func(*registry.Override)) (err error) {
	for range maxConflicts {
		in := h.V2.Reader.Instance(key)
		if in == nil || !madeHere(in.Override()) { // it has left, or somebody has replaced the override
			return nil
		}
		old := in.Override()
		o := *old
		o.Since, o.Revision = 0, 0
		remove(&o)
		var c command.Command = command.OverrideSet{Override: o}
		if o.Weight == nil && o.Enabled == nil && len(o.Metadata) == 0 {
			c = command.OverrideClear{Key: key}
		}
		_, err = h.V2.Writer.Propose(ctx, command.IfRevision(c, old.Revision))
		if !errors.Is(err, registry.ErrGuardFailed) {
			return err
		}
	}
	return err
}

// madeHere reports whether the values of an override, which may be nil, are from this API.
func madeHere(o *registry.Override) bool {
	return o != nil && (o.Drain == nil && o.Reason == overrideReason || o.Drain != nil && o.Drain.Reason == overrideReason)
}

// unlessGiven is an overridden value if a request has only repeated it, and nil otherwise.
func unlessGiven[T comparable](overridden *T, given T) *T {
	if overridden != nil && *overridden == given {
		return overridden
	}
	return nil
}

// alsoIn are the pairs of m that given has too.
func alsoIn(m, given registry.Metadata) (both registry.Metadata) {
	for _, p := range m {
		if value, found := given.Get(p.Key); found && value == p.Value {
			both = append(both, p)
		}
	}
	return both
}
