package manifest

import (
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// replacedMirrors warns of each fallback that would lose a live mirror and gain a namespace that does not exist, as
// one from the other site's export does.
func (m *manifest) replacedMirrors(l *live) (warnings []string) {
	exists := func(id string) bool { return l.hasNamespace(id) || m.makes(id) }
	for _, f := range m.Fallbacks {
		if warning := api.Namespaces(l.namespaces).ReplacedMirror(f.scope().Namespace, f.scope().Group, f.Sources, exists); warning != "" {
			warnings = append(warnings, warning+" Is the file another site's?")
		}
	}
	return warnings
}

// makes reports whether the file creates a namespace, or something in it that could be borrowed. A drain or a quota is not.
func (m *manifest) makes(id string) bool {
	return slices.ContainsFunc(m.Namespaces, func(n namespace) bool { return n.ID == id && !n.Implicit }) ||
		slices.ContainsFunc(m.Services, func(s service) bool { return s.Namespace == id }) ||
		slices.ContainsFunc(m.Instances, func(in instance) bool { return in.Namespace == id })
}

// namedNamespaces returns the namespaces that exist once the file is applied, and the ids that its entries name besides scope.
func (m *manifest) namedNamespaces(l *live, scope string) (known []apiv1.Namespace, ids []string) {
	for _, entry := range m.Quotas {
		ids = append(ids, entry.Namespace)
	}
	for _, entry := range m.Services {
		ids = append(ids, entry.Namespace)
	}
	for _, entry := range m.Instances {
		ids = append(ids, entry.Namespace)
	}
	for _, entry := range m.Overrides {
		ids = append(ids, entry.Namespace)
	}
	for _, entry := range m.StandingDrains {
		ids = append(ids, entry.Namespace)
	}
	for _, entry := range m.Fallbacks {
		ids = append(ids, entry.Namespace)
		ids = append(ids, api.NamespacesOf(entry.Sources)...)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == scope || id == registry.DefaultNamespace })
	known = slices.Clone(l.namespaces)
	for _, n := range m.Namespaces {
		known = slices.DeleteFunc(known, func(present apiv1.Namespace) bool { return present.ID == n.ID })
		known = append(known, apiv1.Namespace{ID: n.ID, NamespaceSpec: n.NamespaceSpec, Manual: !n.Implicit})
	}
	return known, ids
}
