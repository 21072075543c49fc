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
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/apiv1"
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
	if !r.DryRun && slices.ContainsFunc(r.Changes, func(s manifest.Step) bool { return s.Kind == "user" }) {
		t.Line("New users have no password and no role yet: see rollcall accounts --help.")
	}
}

// copy compares the source with the cluster and writes what is missing. It needs no record of
// an earlier run to continue it.
func (m *migration) copy(ctx context.Context, f importFlags) (*copied, error) {
	none := []manifest.Step{}
	r := &copied{Source: m.source.Product(), DryRun: f.dryRun, Changes: none, Kept: none, Failed: none}
	inventory, err := m.inventory(ctx, r)
	if err != nil {
		return nil, err
	}
	steps, err := manifest.Merge(ctx, m.API, inventory)
	if err != nil {
		return nil, err
	}
	if err := m.writeAll(ctx, steps, f, r); err != nil {
		return nil, err
	}
	m.noteChecks(ctx, inventory)
	r.configsPart, err = m.configsResult(ctx, configsync.Mode{Copy: true, Overwrite: f.overwrite, DryRun: f.dryRun})
	if err != nil {
		return nil, fmt.Errorf("configurations: %w\nImported %s so far: run the import again to continue",
			err, output.Count(len(r.items(written)), "configuration"))
	}
	return r, nil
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

func (m *migration) writeAll(ctx context.Context, steps []manifest.Step, f importFlags, r *copied) error {
	bar := m.progress("writing", len(steps), "item")
	defer bar.end()
	for _, step := range steps {
		if step.Overwrites() && !f.overwrite {
			r.Kept = append(r.Kept, step)
		} else if err := m.write(ctx, step, r); err != nil {
			return fmt.Errorf("%s %s: %w\nImported %s so far: run the import again to continue",
				step.Kind, step.Name, err, output.Count(len(r.Changes), "item"))
		}
		if !f.dryRun {
			bar.step()
		}
	}
	return nil
}

// write makes a step and records it in r. It returns only errors that would stop other steps too.
func (m *migration) write(ctx context.Context, step manifest.Step, r *copied) error {
	if step.Error == "" && !r.DryRun {
		if err := m.limiter.Wait(ctx); err != nil {
			return err
		}
		request := step.Request()
		request.Query, request.Repeatable = api.Query("reason", "import from "+r.Source), true
		maps.Copy(request.Query, step.Request().Query)
		err := m.API.Do(ctx, request, nil)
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

// inventory reads the source. Accounts belong to no namespace, so --namespace leaves them out.
func (m *migration) inventory(ctx context.Context, r *copied) (all manifest.Inventory, err error) {
	if all.Namespaces, err = m.source.Namespaces(ctx); err != nil {
		return all, err
	}
	if len(m.namespaces) > 0 {
		all.Namespaces = slices.DeleteFunc(all.Namespaces, func(n apiv1.Namespace) bool {
			return !slices.Contains(m.namespaces, n.ID)
		})
	} else if all.Users, err = m.source.Users(ctx); nacos.IsRefusal(err) {
		m.Note("Leaving out the accounts: %s does not list them, or only to an administrator.", r.Source)
	} else if err != nil {
		return all, err
	}
	services, err := m.readServices(ctx)
	var found []string
	for _, n := range all.Namespaces {
		found = append(found, n.ID)
	}
	for _, s := range services {
		s.addTo(&all, r)
		found = append(found, s.Namespace)
	}
	if err == nil && m.configs && len(without(m.namespaces, found)) > 0 {
		var counts map[string]int
		counts, err = m.source.CountConfigs(ctx, m.namespaces)
		maps.DeleteFunc(counts, func(_ string, count int) bool { return count == 0 })
		found = slices.AppendSeq(found, maps.Keys(counts))
	}
	return all, cmp.Or(err, m.requireNamespaces(found))
}

// reading is what the source answered for one service.
type reading struct {
	apiv1.Service
	instances []plan.Instance
	refusal   error
}

func (m *migration) readServices(ctx context.Context) ([]reading, error) {
	keys, err := m.source.Services(ctx, m.namespaces)
	if err != nil {
		return nil, err
	}
	all, bar := make([]reading, len(keys)), m.progress("reading", len(keys), "service")
	defer bar.end()
	return all, api.Each(ctx, keys, func(ctx context.Context, i int, key apiv1.ServiceKey) error {
		service, instances, err := m.source.Service(ctx, key)
		if err != nil && !nacos.IsRefusal(err) {
			return err
		}
		service.ServiceKey = key
		all[i] = reading{service, instances, err}
		bar.step()
		return nil
	})
}

func (s reading) addTo(all *manifest.Inventory, r *copied) {
	if s.refusal != nil {
		r.Failed = append(r.Failed, manifest.Failed("service", plan.ServiceName(s.ServiceKey), s.refusal))
		return
	}
	all.Services = append(all.Services, s.Service)
	slices.SortFunc(s.instances, func(a, b plan.Instance) int { return plan.CompareKeys(a.InstanceKey, b.InstanceKey) })
	for _, in := range s.instances {
		if !in.Ephemeral {
			persistent := apiv1.Instance{InstanceKey: in.InstanceKey, Values: in.Values, Healthy: in.Healthy}
			all.Instances = append(all.Instances, persistent)
		} else if in.Source() == "" {
			r.Ephemeral++
		}
	}
}
