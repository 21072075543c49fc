package v3

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// update is PUT. Nacos resets the fields that it omits; here they stay.
func (h *Instances) update(r *request.Context, key registry.ServiceKey) error {
	spec, err := h.setNamed(r, key)
	switch {
	case errors.Is(err, registry.ErrInstanceNotFound):
		return h.V2.NothingToUpdate(key, spec.Cluster, spec.Ephemeral)
	case err != nil:
		return err
	}
	return envelope.OK(r)
}

// updatePartly is PUT /partial, which differs from update only in its error for a missing service.
func (h *Instances) updatePartly(r *request.Context, key registry.ServiceKey) error {
	spec, err := h.setNamed(r, key)
	switch {
	case errors.Is(err, registry.ErrInstanceNotFound):
		return h.V2.NoInstance(key, spec.Cluster)
	case err != nil:
		return err
	}
	return envelope.OK(r)
}

// setNamed reads an instance form, and sets the weight, enabled flag and metadata that it names. It returns
// ErrInstanceNotFound when the instance is not there.
func (h *Instances) setNamed(r *request.Context, service registry.ServiceKey) (registry.Spec, error) {
	var fields command.Fields
	for name, field := range map[string]command.Fields{"weight": command.FieldWeight, "enabled": command.FieldEnabled, "metadata": command.FieldMetadata} {
		if given(r, name) {
			fields |= field
		}
	}
	spec, err := h.readSpec(r, service)
	if err == nil {
		err = h.CatchUp(r.Context())
	}
	if err != nil {
		return spec, err
	}
	key := form.AsRegistered(r, service, spec.Address).In(service)
	if err := form.UnlessBorrowed(r, key); err != nil {
		return spec, err
	}
	// Deployment hooks read an instance and send all of it back, which must not freeze the client's own metadata.
	var edited registry.Metadata
	if in := h.V2.Reader.Instance(key); in != nil && fields&command.FieldMetadata != 0 {
		own := in.Registered().Metadata
		if e := in.Edit(); e != nil { // a hidden key comes back only if the patch names it
			own = own.Without(e.Removed)
		}
		edited = spec.Metadata.Without(alsoIn(spec.Metadata, own))
	}
	if size := edited.Size(); size > registry.MaxOverrideMetadata {
		return spec, registry.Invalid("metadata", fmt.Sprintf("%d bytes", size),
			fmt.Sprintf("the keys and values that differ from the client's must not exceed %d bytes", registry.MaxOverrideMetadata))
	}
	patch := command.Patch{
		Key: key, Weight: &spec.Weight, Enabled: &spec.Enabled, Metadata: &edited, Named: command.FieldAddress | fields, Lasting: true,
	}
	if _, err := h.V2.Writer.Propose(r.Context(), patch); err != nil {
		return spec, err
	}
	return spec, h.withdrawValues(r.Context(), service, []registry.Target{{Address: key.Address()}}, func(o *registry.Override) {
		if fields&command.FieldWeight != 0 {
			o.Weight = unlessGiven(o.Weight, spec.Weight)
		}
		if fields&command.FieldEnabled != 0 && o.Drain == nil { // a Drain is an operator's
			o.Enabled = nil
		}
		if fields&command.FieldMetadata != 0 {
			o.Metadata = alsoIn(o.Metadata, spec.Metadata)
		}
	})
}

// batch makes the handler of a metadata batch.
func (h *Instances) batch(deletes bool) v2.ServiceHandler {
	return func(r *request.Context, key registry.ServiceKey) error {
		metadata, err := v2.ReadMetadata(r)
		if err = cmp.Or(require(r, "String", "metadata"), err); err != nil {
			return err
		}
		targets, err := h.batchTargets(r, key)
		if err == nil && len(targets) > 0 {
			err = h.commitBatch(r, command.MetadataBatch{Service: key, Delete: deletes, Targets: targets, Metadata: metadata, Lasting: true})
		}
		if err != nil {
			return err
		}
		return r.JSON(append(encode.AppendUpdated(append(envelope.Begin(r), `{"updated":`...), targets), "}}"...))
	}
}

func (h *Instances) commitBatch(r *request.Context, c command.MetadataBatch) error {
	if _, err := h.V2.Writer.Propose(r.Context(), c); err != nil {
		return err
	}
	return h.withdrawValues(r.Context(), c.Service, c.Targets, func(o *registry.Override) {
		rest := o.Metadata.Without(c.Metadata)
		if !c.Delete {
			rest = rest.Merge(alsoIn(o.Metadata, c.Metadata))
		}
		o.Metadata = rest
	})
}

// batchTargets returns the registered instances among `instances`, or all when that is empty.
// A list that cannot be parsed is refused, never read as all.
func (h *Instances) batchTargets(r *request.Context, key registry.ServiceKey) (targets []registry.Target, err error) {
	listed, err := form.ParseTargets(r.Optional("instances", "[]"))
	if err == nil {
		err = h.CatchUp(r.Context())
	}
	if err == nil {
		err = spelling.ResolveTargets(r, key, listed)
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
