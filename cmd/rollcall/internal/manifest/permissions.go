package manifest

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/permcheck"
)

// notes takes remarks for the user, which change no outcome.
type notes func(format string, args ...any)

// markUnusable marks the permissions that would keep an export from being applied to another cluster.
func (l *live) markUnusable(note notes) {
	checker := l.checker(l)
	for i, p := range l.Permissions {
		if _, refusal := checker.Check(p.Resource); refusal != nil {
			l.Permissions[i].NeverMatches = true
			note("The permission %q of %s can never match: %s. It is marked neverMatches, so apply will not create it.", p.Resource, p.Role, refusal.Cause)
		}
	}
}

// checkPermissions refuses a new permission that can never match, and drops a new one that is marked so. One that the
// cluster has already gets only a note.
func (m *manifest) checkPermissions(l *live, note notes) error {
	checker, held := m.checker(l), m.heldRoles(l)
	stored := map[apiv1.Permission]bool{}
	for _, p := range l.Permissions {
		stored[p.Permission] = true
	}
	i := -1
	err := each(m.lines, "permissions", m.Permissions, "", func(p *permission, _ string) error {
		i++
		place := m.lines.place("permissions", i)
		switch warning, refusal := checker.Check(p.Resource); {
		case stored[p.Permission] && refusal != nil:
			note("Warning: %s: %v", place, refusal)
		case stored[p.Permission]:
		case p.NeverMatches:
			note("Skipping %s: %q is marked neverMatches. Correct it and remove the mark.", place, p.Resource)
		case refusal != nil:
			return refusal
		case !held[p.Role]:
			note("Warning: %s: apply will stop here, because no user has the role %s and no group is mapped to it.", place, p.Role)
		case warning != "":
			note("Warning: %s: %s", place, warning)
		}
		return nil
	})
	m.Permissions = slices.DeleteFunc(m.Permissions, func(p permission) bool { return p.NeverMatches && !stored[p.Permission] })
	return err
}

// checker knows the namespaces as they are when apply comes to the permissions.
func (m *manifest) checker(l *live) permcheck.Checker {
	names := map[string]string{}
	for _, s := range m.Services {
		names[s.Namespace] = ""
	}
	for _, in := range m.Instances {
		names[in.Namespace] = ""
	}
	for _, n := range l.namespaces {
		names[n.ID] = n.Name
	}
	for _, n := range m.Namespaces {
		names[n.ID] = n.Name
	}
	var all []permcheck.Namespace
	for _, id := range slices.Sorted(maps.Keys(names)) {
		all = append(all, permcheck.Namespace{ID: id, Name: names[id]})
	}
	return permcheck.New(all...)
}

// heldRoles are the roles that exist when apply comes to the permissions.
func (m *manifest) heldRoles(l *live) map[string]bool {
	held := map[string]bool{}
	maps.Copy(held, l.heldRoles)
	for _, u := range m.Users {
		for _, role := range u.Roles {
			held[role] = true
		}
	}
	return held
}
