package manifest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/registry"
)

// sourceNamespaces are those of a fallback's sources.
func (f *fallbackEntry) sourceNamespaces() (ids []string) {
	for _, source := range f.Sources {
		id, _, _ := strings.Cut(source, "/")
		ids = append(ids, id)
	}
	return ids
}

// replacedMirrors warns of each fallback that would lose a live mirror and gain a namespace that does not exist, as
// one from the other site's export does.
func (m *manifest) replacedMirrors(l *live) (warnings []string) {
	for _, f := range m.Fallbacks {
		wanted, present := f.sourceNamespaces(), l.sourcesFor(f.scope())
		lost := slices.IndexFunc(present, func(id string) bool {
			return l.mirrors[id] != nil && l.mirrors[id].State == apiv1.MirrorLive && !slices.Contains(wanted, id)
		})
		unknown := slices.IndexFunc(wanted, func(id string) bool { return !l.hasNamespace(id) && !m.makes(id) })
		if lost >= 0 && unknown >= 0 {
			warnings = append(warnings, fmt.Sprintf("Warning: the fallback of %s would replace the live mirror %s by %s, which does not exist here, "+
				"so its services would no longer fail over. Is the file another site's?", f.scope(), present[lost], wanted[unknown]))
		}
	}
	return warnings
}

// sourcesFor has the namespaces that a scope falls back to now. A group without a rule has that of its namespace.
func (l *live) sourcesFor(s fallback.Scope) []string {
	for _, scope := range []fallback.Scope{s, {Namespace: s.Namespace}} {
		if i := slices.IndexFunc(l.Fallbacks, func(f fallbackEntry) bool { return f.scope() == scope }); i >= 0 {
			return l.Fallbacks[i].sourceNamespaces()
		}
	}
	return nil
}

// makes reports whether the file creates a namespace, or something in it that could be borrowed. A drain or a quota is not.
func (m *manifest) makes(id string) bool {
	return slices.ContainsFunc(m.Namespaces, func(n namespace) bool { return n.ID == id && !n.Implicit }) ||
		slices.ContainsFunc(m.Services, func(s service) bool { return s.Namespace == id }) ||
		slices.ContainsFunc(m.Instances, func(in instance) bool { return in.Namespace == id })
}

// noteDisplayNames gives the id of each namespace that the file calls by its name. That of -n has been given.
func (m *manifest) noteDisplayNames(s *cli.Session, l *live, scope string) {
	var ids []string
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
		ids = append(ids, entry.sourceNamespaces()...)
	}
	slices.Sort(ids)
	ids = slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == scope || id == registry.DefaultNamespace })
	known := slices.Clone(l.namespaces)
	for _, n := range m.Namespaces {
		known = slices.DeleteFunc(known, func(present apiv1.Namespace) bool { return present.ID == n.ID })
		known = append(known, apiv1.Namespace{ID: n.ID, NamespaceSpec: n.NamespaceSpec, Manual: !n.Implicit})
	}
	s.NoteNamesAmong(known, ids)
}
