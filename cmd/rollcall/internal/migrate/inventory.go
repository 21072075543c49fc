package migrate

import (
	"context"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// inventory is one reading of the source, without its configurations.
type inventory struct {
	manifest.Inventory
	readings []reading
	// used are the namespaces in which either side has a service.
	used []string
	// unlisted says why services in namespaces without a record may be missing.
	unlisted error
}

// reading is what the source answered for one service.
type reading struct {
	apiv1.Service
	instances []plan.Instance
	refusal   error
}

func (m *migration) inventory(ctx context.Context) (all inventory, err error) {
	if all.Namespaces, err = m.source.Namespaces(ctx); err != nil {
		return all, err
	}
	var more []apiv1.ServiceKey // in namespaces that the source may not list
	if all.Scope = m.namespaces; len(all.Scope) > 0 {
		all.Namespaces = slices.DeleteFunc(all.Namespaces, func(n apiv1.Namespace) bool { return !slices.Contains(all.Scope, n.ID) })
	} else {
		if more, all.unlisted = m.source.HiddenServices(ctx); all.unlisted != nil && !nacos.IsRefusal(all.unlisted) {
			return all, all.unlisted
		}
		ours, err := m.API.OwnServices(ctx)
		if err != nil {
			return all, err
		}
		more = append(more, ours...)
	}
	keys, err := m.source.Services(ctx, all.Scope, namespacesOf(more)...)
	if err != nil {
		return all, err
	}
	m.syncer.Hint(namespacesOf(keys))
	all.used = namespacesOf(slices.Concat(keys, more))
	all.readings, err = collect(ctx, m.Progress("reading").Of(len(keys), "service"), keys, m.readService)
	for _, s := range all.readings {
		s.addTo(&all.Inventory)
	}
	return all, err
}

func (m *migration) readService(ctx context.Context, key apiv1.ServiceKey) ([]reading, error) {
	service, instances, err := m.source.Service(ctx, key)
	if err != nil && !nacos.IsRefusal(err) {
		return nil, err
	}
	service.ServiceKey = key
	slices.SortFunc(instances, func(a, b plan.Instance) int { return plan.CompareKeys(a.InstanceKey, b.InstanceKey) })
	return []reading{{service, instances, err}}, nil
}

func (s reading) addTo(all *manifest.Inventory) {
	if s.refusal != nil {
		all.Unread = append(all.Unread, s.ServiceKey)
		return
	}
	all.Services = append(all.Services, s.Service)
	for _, in := range s.instances {
		entry := apiv1.Instance{InstanceKey: in.InstanceKey, Values: in.Values, Healthy: in.Healthy}
		if !in.Ephemeral {
			all.Instances = append(all.Instances, entry)
		} else if in.Source() == "" {
			all.Ephemeral = append(all.Ephemeral, entry)
		}
	}
}

// requireScope fails for a --namespace in which the source has nothing.
func (m *migration) requireScope(ctx context.Context, from inventory) error {
	var found []string
	for _, n := range from.Namespaces {
		found = append(found, n.ID)
	}
	for _, s := range from.readings {
		found = append(found, s.Namespace)
	}
	if m.configs && len(without(m.namespaces, found)) > 0 {
		counts, err := m.source.CountConfigs(ctx, m.namespaces)
		if err != nil {
			return err
		}
		maps.DeleteFunc(counts, func(_ string, count int) bool { return count == 0 })
		found = slices.AppendSeq(found, maps.Keys(counts))
	}
	return m.requireNamespaces(found)
}

// surveySource reads the source and compares it with the cluster.
func (m *migration) surveySource(ctx context.Context) (*survey, error) {
	from, err := m.inventory(ctx)
	if err != nil {
		return nil, err
	}
	return m.survey(ctx, from)
}
