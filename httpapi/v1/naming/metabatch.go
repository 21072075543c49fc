package naming

import (
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// mergeMetadata is PUT /instance/metadata/batch, dropMetadata the DELETE.
func (h *Instances) mergeMetadata(r *request.Context) error { return h.metadataBatch(r, false) }

func (h *Instances) dropMetadata(r *request.Context) error { return h.metadataBatch(r, true) }

func (h *Instances) metadataBatch(r *request.Context, drop bool) error {
	batch := command.MetadataBatch{Delete: drop}
	key, err := form.RequiredService(r)
	if err != nil && form.RawServiceName(r) == "" {
		return err
	}
	text, missingText := r.Required("metadata")
	if missingText != nil {
		return missingText
	}
	if batch.Metadata, err = form.ParseMetadata(text); err != nil {
		return err
	}
	if err := registry.ValidateMetadata(batch.Metadata); err != nil {
		return err
	}
	batch.Service = key
	meant, err := form.Targets(r, &batch)
	if err != nil {
		return err
	}
	// A name that cannot exist, or nothing that is meant, is an empty answer in Nacos.
	if !meant || registry.ValidateServiceKey(key) != nil {
		return updated(r, nil)
	}
	if err := spelling.ResolveTargets(r, batch.Service, batch.Targets); err != nil {
		return err
	}
	result, err := h.Writer.Propose(r.Context(), batch)
	if errors.Is(err, registry.ErrServiceNotFound) {
		return updated(r, nil)
	}
	if err != nil {
		return err
	}
	return updated(r, result.Touched)
}

// updated answers the keys of the instances that were changed.
func updated(r *request.Context, touched []registry.Target) error {
	b := encode.AppendUpdated(append(r.Buffer(), `{"updated":`...), touched)
	return r.JSON(append(b, '}'))
}
