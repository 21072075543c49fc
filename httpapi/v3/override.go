package v3

import (
	"cmp"
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Below command.LevelLastingEdits this API keeps its values in overrides. From that level on it only takes
// values out of those.

const (
	// overrideReason marks the overrides that this API creates.
	overrideReason = "set through the Nacos v3 admin API"
	// maxConflicts bounds how often an edit is repeated after somebody else's came first.
	maxConflicts = 8
	// batchWriters bounds the commands in flight for one metadata batch.
	batchWriters = 128
)

// override edits an instance's override. The revision guard keeps concurrent edits of other
// fields. It returns ErrInstanceNotFound when the instance is not there.
func (h *Instances) override(ctx context.Context, key registry.InstanceKey, edit func(*registry.Override, beneath)) (err error) {
	for range maxConflicts {
		in := h.V2.Reader.Instance(key)
		if in == nil {
			return registry.ErrInstanceNotFound
		}
		o, revision := registry.Override{Key: key, Reason: overrideReason}, uint64(0)
		if old := in.Override(); old != nil {
			o, revision = *old, old.Revision
			o.Since, o.Revision = 0, 0
		}
		edit(&o, beneathOverride(in))
		var c command.Command = command.OverrideSet{Override: o}
		if o.Weight == nil && o.Enabled == nil && len(o.Metadata) == 0 {
			c = command.OverrideClear{Key: key}
		}
		if _, err = h.V2.Writer.Propose(ctx, command.IfRevision(c, revision)); !errors.Is(err, registry.ErrGuardFailed) {
			return err
		}
	}
	return err
}

// author is the caller's account or, without a login, its address.
func author(r *request.Context) string { return cmp.Or(r.Origin.User, r.Origin.Addr) }

// overrideEach edits the overrides of some instances, each with a command of its own: after an error
// some may have changed, and repeating the request is safe.
func (h *Instances) overrideEach(
	ctx context.Context, key registry.ServiceKey, targets []registry.Target, edit func(*registry.Override, beneath),
) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(batchWriters)
	for _, t := range targets {
		group.Go(func() error {
			if err := h.override(ctx, t.In(key), edit); !errors.Is(err, registry.ErrInstanceNotFound) {
				return err
			}
			return nil // it left meanwhile
		})
	}
	return group.Wait()
}

// withdrawValues takes values out of the overrides that this API has made for some instances, where they would hide an edit.
func (h *Instances) withdrawValues(ctx context.Context, key registry.ServiceKey, targets []registry.Target, remove func(*registry.Override)) error {
	var made []registry.Target
	for _, t := range targets {
		if in := h.V2.Reader.Instance(t.In(key)); in != nil && madeHere(in.Override()) {
			made = append(made, t)
		}
	}
	return h.overrideEach(ctx, key, made, func(o *registry.Override, _ beneath) {
		enabled := o.Enabled
		if madeHere(o) {
			remove(o)
		}
		if o.Drain != nil { // an operator's
			o.Enabled = enabled
		}
	})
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
