package manifest

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// exportImplicit lists each namespace without which another cluster would take the id in a permission for a display
// name. It may be absent just now, because one with only ephemeral instances comes and goes with them.
func (l *live) exportImplicit(note notes) {
	checker := l.checker(&live{})
	for _, p := range l.Permissions {
		_, refusal := checker.Check(p.Resource)
		if refusal == nil || refusal.MissingID == "" {
			continue
		}
		n := namespace{ID: refusal.MissingID, Implicit: true}
		if n.normalize("") != nil {
			continue
		}
		if !l.hasNamespace(n.ID) {
			note("The permission %q of %s matches nothing now: %s. The export lists the namespace %s for it.", p.Resource, p.Role, refusal.Cause, n.ID)
		}
		l.Namespaces = append(l.Namespaces, n)
		checker = l.checker(&live{})
	}
}

// resolveImplicit leaves an implicit namespace as it is in the cluster, unless it is absent and a new permission needs it.
func (m *manifest) resolveImplicit(l *live) {
	for i, n := range m.Namespaces {
		if at := slices.IndexFunc(l.Namespaces, func(created namespace) bool { return created.ID == n.ID }); n.Implicit && at >= 0 {
			m.Namespaces[i] = l.Namespaces[at]
		}
	}
	m.Namespaces = slices.DeleteFunc(m.Namespaces, func(n namespace) bool {
		needs := func(p permission) bool {
			return strings.HasPrefix(p.Resource, n.ID+":") && !p.NeverMatches && !slices.Contains(l.Permissions, p)
		}
		return n.Implicit && (l.hasNamespace(n.ID) || !slices.ContainsFunc(m.Permissions, needs))
	})
}

func (l *live) hasNamespace(id string) bool {
	return slices.ContainsFunc(l.namespaces, func(n apiv1.Namespace) bool { return n.ID == id })
}
