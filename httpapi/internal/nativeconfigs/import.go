package nativeconfigs

import (
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

type importInput struct {
	Namespace string   `query:"namespace" default:"public"`
	Overwrite bool     `query:"overwrite" doc:"Replace the configurations that exist and differ; otherwise they are skipped."`
	DryRun    bool     `query:"dryRun" doc:"Check everything and return the plan."`
	Force     bool     `query:"force" doc:"Store YAML, JSON or XML that does not parse; otherwise it is skipped."`
	ForceFile []string `query:"forceFile" doc:"force for these entries only, each GROUP/DATAID."`
	Strict    bool     `query:"strict" doc:"Also skip a content that gets a warning about its syntax or type."`
	Allow     []string `query:"allow" doc:"similar-namespace imports into a new namespace whose id differs from another only in case."`
	AsOf      int64    `query:"asOf" default:"-1" minimum:"-1" doc:"From the plan: store nothing if one of the zip's configurations has changed since."`
	Show      string   `query:"show" doc:"The GROUP/DATAID of one entry whose content the response includes."`
}

func (h handlers) importZip(c *call, in *importInput) (out apiv1.ConfigImport, err error) {
	if err := config.ValidateNamespace(in.Namespace); err != nil {
		return out, err
	}
	archive, err := readZip(c, in.Namespace)
	if err != nil {
		return out, err
	}
	p, err := h.planning(c, configplan.Options{Force: in.Force, Strict: in.Strict, Allow: in.Allow}, toCommit)
	if err != nil {
		return out, err
	}
	var due []*configplan.Step
	for _, item := range archive.Items {
		change := configplan.Publish(item.Op(in.Namespace, nil))
		change.SkipExisting, change.Force = !in.Overwrite, slices.Contains(in.ForceFile, item.Name())
		switch step, err := p.add(change); {
		case err != nil:
			return out, err
		case step.Changes():
			step.Pin()
			due = append(due, step)
		case !in.DryRun && step.Err != nil && explain(step.Err).Code == apiv1.CodeConflict: // about the namespace, not this entry
			return out, step.Err
		}
	}
	if in.AsOf >= 0 && p.asOf > uint64(in.AsOf) {
		return out, rest.Errorf(apiv1.CodePreconditionFailed, "one of the zip's configurations has changed since the plan, so nothing was stored")
	}
	entries := config.Split(due, func(s *configplan.Step) config.Load { return config.LoadOf(s.Ops[0]) }, config.Load{})
	if in.DryRun {
		p.countListeners()
	} else if err := p.store(entries, len(due)); err != nil {
		return out, err
	}
	plan := p.describe()
	out = apiv1.ConfigImport{Entries: len(entries), Namespace: p.targets.of(in.Namespace), AsOf: p.asOf, Unanswered: p.unanswered, Consent: plan.Consent}
	for i, item := range archive.Items {
		step := plan.Steps[i]
		if note := archive.Notes[item.Name()]; note != "" {
			step.Warnings = append(step.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnNote, Message: note})
		}
		if out.Items = append(out.Items, step.Imported(item.Name())); item.Name() == in.Show {
			out.Items[i].Content = item.Content
		}
	}
	for _, i := range archive.Ignored {
		out.Items = append(out.Items, apiv1.ConfigImportItem{Name: i.Name, Outcome: apiv1.ImportSkipped, Reason: i.Explain()})
	}
	return out, nil
}

// store commits the steps of an import, one log entry after the other.
func (p *planning) store(entries [][]*configplan.Step, total int) error {
	writes := rest.Map(entries, func(steps []*configplan.Step) []config.Op {
		return rest.Map(steps, func(s *configplan.Step) config.Op { return s.Ops[0] })
	})
	if err := p.c.reserveWrites(writes...); err != nil {
		return err
	}
	stored := 0
	for i, ops := range writes {
		if _, err := p.c.write(ops); err != nil && stored > 0 {
			return rest.Errorf(apiv1.CodeOutcomeUnknown, "the import stopped after %d of %d configurations; import again for the rest: %s",
				stored, total, rest.Translate(err).Message)
		} else if err != nil {
			return err
		}
		stored += len(ops)
		p.committed(entries[i])
	}
	return nil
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
