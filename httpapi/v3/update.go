package v3

import (
	"cmp"
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

const (
	// overrideReason marks the overrides that this API creates.
	overrideReason = "set through the Nacos v3 admin API"
	// maxConflicts bounds how often an edit is repeated after somebody else's came first.
	maxConflicts = 8
	// batchWriters bounds the commands in flight for one metadata batch.
	batchWriters = 128
)

// override edits an instance's override, so that the change outlives the client's next
// registration as it does in Nacos 3. The revision guard keeps concurrent edits of other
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

// author is the caller's account or, without accounts, its address.
func author(r *request.Context) string { return cmp.Or(r.Origin.User, r.Origin.Addr) }

// update is PUT: it sets weight, enabled and metadata, omitted ones to their defaults. An
// unknown instance of a known service is answered ok, as in Nacos.
func (h *Instances) update(r *request.Context, key registry.ServiceKey) error {
	spec, err := h.overrideFields(r, key, func(string) bool { return true })
	switch missing := errors.Is(err, registry.ErrInstanceNotFound); {
	case missing && h.V2.Reader.Service(key) == nil:
		return v2.NoServiceToUpdate(key, spec.Ephemeral)
	case err != nil && !missing:
		return err
	}
	return envelope.OK(r)
}

// updatePartly is PUT /partial: it leaves omitted fields alone, which Nacos 3.0.3 resets.
func (h *Instances) updatePartly(r *request.Context, key registry.ServiceKey) error {
	spec, err := h.overrideFields(r, key, func(field string) bool { return given(r, field) })
	switch {
	case errors.Is(err, registry.ErrInstanceNotFound):
		return h.V2.NoInstance(key, spec.Cluster)
	case err != nil:
		return err
	}
	return envelope.OK(r)
}

// overrideFields reads an instance form and overrides the chosen fields with its values.
func (h *Instances) overrideFields(
	r *request.Context, key registry.ServiceKey, chosen func(field string) bool,
) (registry.Spec, error) {
	spec, err := h.readSpec(r, key)
	if err == nil {
		err = h.CatchUp(r.Context())
	}
	if err != nil {
		return spec, err
	}
	return spec, h.override(r.Context(), form.AsRegistered(r, key, spec.Address).In(key), func(o *registry.Override, b beneath) {
		o.Author = author(r)
		if chosen("weight") {
			o.Weight = b.weight(spec.Weight)
		}
		if chosen("enabled") {
			o.Enabled = b.enabled(spec.Enabled)
		}
		if chosen("metadata") {
			o.Metadata = b.metadata(spec.Metadata, spec.Metadata)
		}
	})
}

// batch makes the handler of a metadata batch. It edits each instance with a command of its
// own: after an error some may have changed, and repeating the request is safe.
func (h *Instances) batch(combine func(old, given registry.Metadata) registry.Metadata) v2.ServiceHandler {
	return func(r *request.Context, key registry.ServiceKey) error {
		metadata, err := v2.ReadMetadata(r)
		if err = cmp.Or(require(r, "String", "metadata"), err); err != nil {
			return err
		}
		targets, err := h.batchTargets(r, key)
		if err != nil {
			return err
		}
		who := author(r)
		group, ctx := errgroup.WithContext(r.Context())
		group.SetLimit(batchWriters)
		for _, t := range targets {
			group.Go(func() error {
				err := h.override(ctx, t.In(key), func(o *registry.Override, b beneath) {
					o.Metadata, o.Author = b.metadata(combine(o.Metadata, metadata), metadata), who
				})
				if errors.Is(err, registry.ErrInstanceNotFound) {
					return nil // it left meanwhile
				}
				return err
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
		return r.JSON(append(encode.AppendUpdated(append(envelope.Begin(r), `{"updated":`...), targets), "}}"...))
	}
}

// batchTargets returns the registered instances among `instances`, or all when that is empty.
// A list that cannot be parsed is refused, never read as all.
func (h *Instances) batchTargets(r *request.Context, key registry.ServiceKey) (targets []registry.Target, err error) {
	listed, err := form.ParseTargets(r.Optional("instances", "[]"))
	if err == nil {
		err = h.CatchUp(r.Context())
	}
	service := h.V2.Reader.Service(key)
	if err != nil || service == nil {
		return nil, err
	}
	wanted := make(map[registry.Address]bool, len(listed))
	for _, t := range listed {
		wanted[t.Address] = true
	}
	for _, in := range service.Instances() {
		if len(listed) == 0 || wanted[in.Address] {
			targets = append(targets, registry.Target{Address: in.Address, Ephemeral: in.Ephemeral})
		}
	}
	return targets, nil
}
