package v2

import (
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// mergeMetadata and dropMetadata are PUT and DELETE /instance/metadata/batch.
func (h *Instances) mergeMetadata(r *request.Context) error { return h.metadataBatch(r, false) }

func (h *Instances) dropMetadata(r *request.Context) error { return h.metadataBatch(r, true) }

// metadataBatch works on the instances that are listed, else on all of a kind.
func (h *Instances) metadataBatch(r *request.Context, drop bool) error {
	batch := command.MetadataBatch{Delete: drop, Kind: registry.KindEphemeral}
	var err error
	if batch.Service, err = serviceOf(r, envelope.Missing("serviceName", "String")); err != nil {
		return err
	}
	if r.Optional("metadata", "") == "" {
		return envelope.Missing("metadata", "String")
	}
	if batch.Metadata, err = ReadMetadata(r); err != nil {
		return err
	}
	if r.Optional("consistencyType", "") == "persist" {
		batch.Kind = registry.KindPersistent
	}
	if text := r.Optional("instances", ""); text != "" {
		if batch.Targets, err = form.ParseTargets(text); err != nil {
			return err
		}
	}
	if err := spelling.ResolveTargets(r, batch.Service, batch.Targets); err != nil {
		return err
	}
	result, err := h.Writer.Propose(r.Context(), batch)
	if err != nil && !errors.Is(err, registry.ErrServiceNotFound) {
		return err
	}
	b := encode.AppendUpdated(append(envelope.Begin(r), `{"updated":`...), slices.Clip(result.Touched))
	return r.JSON(append(b, "}}"...))
}
