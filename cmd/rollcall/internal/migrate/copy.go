package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/accountsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// copied is the result of a copy.
type copied struct {
	Source string `json:"source"`
	DryRun bool   `json:"dryRun"`
	// Changes were made, Kept ones need --overwrite, and Failed ones cannot be made.
	Changes []manifest.Step `json:"changes"`
	Kept    []manifest.Step `json:"kept"`
	Failed  []manifest.Step `json:"failed"`
	// Ephemeral counts the instances that are left to --follow.
	Ephemeral int `json:"ephemeral"`
	configsPart
	accountsPart
	aiPart
}

func newCopied(source string, dryRun bool) *copied {
	none := []manifest.Step{}
	return &copied{Source: source, DryRun: dryRun, Changes: none, Kept: none, Failed: none}
}

func (r *copied) render(t *output.Text) {
	for _, step := range r.Changes {
		step.Render(t)
	}
	if len(r.Kept) > 0 {
		t.Line("Kept as they are in rollcall; --overwrite would change:")
	}
	for _, step := range r.Kept {
		step.Render(t)
	}
	for _, step := range r.Failed {
		t.Line("Failed: %s %s: %s", step.Kind, step.Name, step.Error)
	}
	verb := "Imported"
	if r.DryRun {
		verb = "Would import"
	}
	t.Line("%s %s from %s.", verb, output.Count(len(r.Changes), "item"), r.Source)
	r.renderCopy(t, verb)
	if r.Ephemeral > 0 {
		t.Line("The source also has %s, which --follow mirrors.", output.Count(r.Ephemeral, "ephemeral instance"))
	}
	r.renderAccounts(t)
	r.renderAI(t)
}

// copy compares the source with the cluster and writes what is missing. It needs no record of
// an earlier run to continue it.
func (m *migration) copy(ctx context.Context, f importFlags) (*copied, error) {
	defer m.Progress("importing").End()
	r := newCopied(m.source.Product(), f.dryRun)
	from, err := m.inventory(ctx)
	if err == nil {
		err = m.requireScope(ctx, from)
	}
	if err != nil {
		return nil, err
	}
	users, err := m.accountsForCopy(ctx, f.admins)
	if err != nil {
		return nil, err
	}
	s, err := m.survey(ctx, from)
	if err != nil {
		return nil, err
	}
	records := []*configsync.Record{s.record}
	if users != nil {
		records = append(records, users.record)
	}
	if f.follow { // a bridge restarts unattended
		if err := m.respectDeletions(ctx, s, users); err != nil {
			return nil, err
		}
	}
	err = m.writeCopy(ctx, s, users, f, r)
	return r, cmp.Or(err, m.saveRecords(ctx, r, records...))
}

func (m *migration) writeCopy(ctx context.Context, s *survey, users *accounts, f importFlags, r *copied) error {
	err := m.writeAll(ctx, s, f, r)
	if err == nil && m.accounts {
		err = m.copyAccounts(ctx, users, f.admins, r)
	} else if err == nil && len(m.namespaces) == 0 { // accounts belong to no namespace
		err = m.copyNames(ctx, users, r)
	}
	if err != nil {
		return err
	}
	m.noteChecks(ctx, s.Inventory)
	overwrite := f.overwrite && m.Cmd.Flags().Changed("configs") // only who names configurations undoes their edits
	configs, err := m.configsResult(ctx, configsync.Mode{Copy: true, Overwrite: overwrite, DryRun: f.dryRun})
	if err != nil {
		copies, _, _ := configs.countKeys()
		return fmt.Errorf("configurations: %w\nImported %s so far: run the import again to continue",
			err, output.Count(copies, "configuration"))
	}
	r.configsPart = configs
	r.aiPart, err = m.aiResult(ctx, s, configs, f.dryRun && m.configs)
	return err
}

// printCopy fails if something could not be copied.
func (m *migration) printCopy(r *copied) error {
	_, _, failedKeys := r.countKeys()
	failures := len(r.Failed) + failedKeys
	if err := m.Print(r, r.render); err != nil || failures == 0 {
		return cmp.Or(err, r.incomplete())
	}
	return errors.Join(fmt.Errorf("cannot import %s: correct the source and run the import again", output.Count(failures, "item")), r.incomplete())
}

// noteChecks says where the copied health checks will not act as they did.
func (m *migration) noteChecks(ctx context.Context, from manifest.Inventory) {
	if len(from.Instances) > 0 {
		if off, err := m.source.ChecksOff(ctx); off {
			m.Note("Health checks are off in the source (healthCheckEnabled=false), but rollcall probes the %s. "+
				"Give the clusters that it must not probe the checker NONE.", output.Count(len(from.Instances), "persistent instance"))
		} else if err != nil && !nacos.IsRefusal(err) || nacos.IsDenied(err) {
			m.Note("Cannot read whether health checks are off in the source: %v", err)
		}
	}
	idle := slices.ContainsFunc(from.Services, func(s apiv1.Service) bool { return s.Instances == 0 })
	if m.source.HidesEmptyClusters() && (idle || len(from.Instances) > 0) {
		m.Note("%s lists no cluster without instances, so the health check of such a cluster is not copied.", m.source.Product())
	}
}

func (m *migration) writeAll(ctx context.Context, s *survey, f importFlags, r *copied) error {
	r.Ephemeral = len(s.Ephemeral)
	for _, service := range s.readings {
		if service.refusal != nil {
			r.Failed = append(r.Failed, manifest.Failed("service", plan.ServiceName(service.ServiceKey), service.refusal))
		}
	}
	if s.overlaps() {
		s.presumeCopied()
	}
	s.extendRecord()
	var due []item
	for _, it := range s.items {
		switch s.remember(it); {
		case it.Action == "" || it.Removes() || it.kept && it.Error != "":
		case it.Defaults && !it.recorded: // settings that were made in rollcall
		case (it.Overwrites() || it.kept || it.deleted) && !f.overwrite:
			r.Kept = append(r.Kept, it.Step)
		default:
			due = append(due, it)
		}
	}
	bar := m.Progress("writing").Of(len(due), "item")
	defer bar.End()
	for _, it := range due {
		if err := m.writeItem(ctx, s, it, r); err != nil {
			return fmt.Errorf("%s %s: %w\nImported %s so far: run the import again to continue",
				it.Kind, it.Name, err, output.Count(len(r.Changes), "item"))
		}
		if !f.dryRun {
			bar.Add(1)
		}
	}
	return nil
}

// writeItem is write, and adds a step that succeeds to the record.
func (m *migration) writeItem(ctx context.Context, s *survey, it item, r *copied) error {
	before := len(r.Changes)
	err := m.write(ctx, it.Step, r)
	if len(r.Changes) > before {
		s.agree(it)
	}
	return err
}

// write makes a step and records it in r. It returns only errors that would stop other steps too.
func (m *migration) write(ctx context.Context, step manifest.Step, r *copied) error {
	if step.Error == "" && !r.DryRun {
		err := m.send(ctx, step.Request(), r.Source)
		switch refusal, refused := errors.AsType[*api.Error](err); {
		case err == nil || refused && refusal.Code == apiv1.CodeExists: // a repeated or a concurrent import
		case !refused || refusal.Status == http.StatusUnauthorized:
			return err
		default:
			step.Error = refusal.Message
		}
	}
	if step.Error == "" {
		r.Changes = append(r.Changes, step)
	} else {
		r.Failed = append(r.Failed, step)
	}
	return nil
}

// send makes a write within the rate limit, with a reason that names the source.
func (m *migration) send(ctx context.Context, request api.Request, source string) error {
	if err := m.limiter.Wait(ctx); err != nil {
		return err
	}
	query := api.Query("reason", accountsync.ReasonPrefix+source)
	maps.Copy(query, request.Query)
	request.Query, request.Repeatable = query, true
	return m.API.Do(ctx, request, nil)
}
