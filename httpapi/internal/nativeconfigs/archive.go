package nativeconfigs

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
	"github.com/rollcall-io/rollcall/internal/configzip"
	"github.com/rollcall-io/rollcall/registry"
)

const zipType = "application/octet-stream"

var errLargeExport = rest.Errorf(apiv1.CodeTooLarge, "an export may hold at most %d configurations, %d bytes of content and %d bytes when packed: "+
	"select fewer by group or search", configzip.MaxItems, configzip.MaxContents, configzip.MaxPacked)

type exportInput struct {
	Namespace string `query:"namespace" default:"public"`
	Filter
}

func (h handlers) export(c *call, in *exportInput) error {
	state, err := c.configs.Local(c)
	if err != nil {
		return err
	}
	if err := config.ValidateNamespace(in.Namespace); err != nil {
		return err
	}
	selected := slices.DeleteFunc(in.selected(state, in.Namespace, false), func(s *config.Config) bool { return s.Formal == nil })
	size := 0
	for _, stored := range selected {
		size += len(stored.Formal.Content)
	}
	switch {
	case len(selected) == 0:
		return rest.Errorf(apiv1.CodeNotFound, "nothing to export: no configuration that you may read matches in namespace %s", in.Namespace)
	case len(selected) > configzip.MaxItems || size > configzip.MaxContents:
		return errLargeExport
	}
	r := c.Request
	return r.Building(configzip.PackCost(len(selected)), func() error {
		packed, err := configzip.Pack(configzip.V2, rest.Map(selected, configzip.ItemOf), r.Start, r.Reserve)
		if errors.Is(err, configzip.ErrTooLarge) {
			return errLargeExport
		} else if err != nil {
			return err
		}
		r.Gin.Header("Cache-Control", "no-store")
		r.Gin.Header(apiv1.CountHeader, fmt.Sprint(len(selected)))
		return r.Write(http.StatusOK, []string{zipType}, packed)
	})
}

type importInput struct {
	Namespace string `query:"namespace" default:"public"`
	Overwrite bool   `query:"overwrite" doc:"Replace the configurations that exist and differ; otherwise they are skipped."`
	DryRun    bool   `query:"dryRun" doc:"Check everything and return the plan."`
	Force     bool   `query:"force" doc:"Store YAML, JSON or XML that does not parse."`
}

func (h handlers) importZip(c *call, in *importInput) (out apiv1.ConfigImport, err error) {
	archive, err := readZip(c, in.Namespace)
	if err != nil {
		return out, err
	}
	state, err := c.configs.Confirmed(c)
	if err != nil {
		return out, err
	}
	var ops []config.Op
	for _, item := range archive.Items {
		op, outcome, err := h.planItem(c, state, in, item)
		if err != nil {
			return out, about(item.Name(), err)
		}
		if out.Items = append(out.Items, outcome); outcome.Outcome == apiv1.ImportCreated || outcome.Outcome == apiv1.ImportUpdated {
			ops = append(ops, op)
		}
	}
	for _, i := range archive.Ignored {
		out.Items = append(out.Items, apiv1.ConfigImportItem{Name: i.Name, Outcome: apiv1.ImportSkipped, Reason: i.Explain()})
	}
	writes := config.Split(ops)
	if out.Entries = len(writes); in.DryRun {
		return out, nil
	}
	if err := c.reserveWrites(writes...); err != nil {
		return out, err
	}
	stored := 0
	for _, w := range writes {
		if _, err := c.write(w); err != nil && stored > 0 {
			return out, rest.Errorf(apiv1.CodeOutcomeUnknown, "the import stopped after %d of %d configurations; import again for the rest: %s",
				stored, len(ops), rest.Translate(err).Message)
		} else if err != nil {
			return out, err
		}
		stored += len(w)
	}
	return out, nil
}

func readZip(c *call, namespace string) (*configzip.Archive, error) {
	if c.Request.Gin.ContentType() != zipType { // which no page of another origin can send
		return nil, rest.Errorf(apiv1.CodeMediaType, "send the zip with Content-Type: %s", zipType)
	}
	file, err := c.Request.ReadBodyUpTo(configzip.MaxPacked)
	if err != nil {
		return nil, err
	}
	var denied error
	archive, err := configzip.Read(file, configzip.Limits{Items: configzip.MaxItems, Bytes: configzip.MaxUnpacked, Reserve: c.Request.HoldMore,
		Within: c.Request.Building, SkipBad: true, Admit: func(item *configzip.Item) error {
			if _, err := (Ref{namespace, item.Group, item.DataID}).target(c, config.Put); err != nil {
				denied = about(item.Name(), err)
			}
			return denied
		}})
	switch {
	case denied != nil, errors.Is(err, registry.ErrOverloaded), errors.As(err, new(*request.Error)):
		return nil, err
	case err != nil:
		return nil, rest.Errorf(apiv1.CodeInvalid, "nothing was stored: %v", err)
	case len(archive.Items)+len(archive.Ignored) == 0:
		return nil, rest.Errorf(apiv1.CodeInvalid, "the zip holds no configuration: it needs files named GROUP/DATAID")
	}
	return archive, nil
}

// planItem decides what becomes of an item. The operation applies only to the revision that it was planned on.
func (h handlers) planItem(c *call, state configservice.View, in *importInput, item configzip.Item) (op config.Op, out apiv1.ConfigImportItem, err error) {
	t, err := Ref{in.Namespace, item.Group, item.DataID}.target(c, config.Put)
	if err != nil {
		return op, out, err
	}
	k, stored := t.Key(), state.Present(t)
	present := stored.Content("")
	op, out = item.Op(k.Namespace, present), apiv1.ConfigImportItem{Name: item.Name(), Outcome: apiv1.ImportCreated}
	if op.IfRevision = new(uint64); present != nil {
		*op.IfRevision, out.Outcome = present.Revision, apiv1.ImportUpdated
	}
	switch {
	case !op.Changes(stored):
		out.Outcome = apiv1.ImportUnchanged
	case config.Encrypted(k.DataID):
		out.Outcome, out.Reason = apiv1.ImportSkipped, reasonEncrypted
	case present != nil && !in.Overwrite:
		out.Outcome, out.Reason = apiv1.ImportSkipped, "it exists and differs"
	default:
		err = h.check(c, op, stored, !in.Force)
	}
	return op, out, err
}
