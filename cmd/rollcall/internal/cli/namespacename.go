package cli

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

// NoteNamespaceNames tells the user the id that was meant when one of ids is the name of another namespace, or
// does not exist and resembles one. The command goes on with what was typed, since clients can use any id. It fails only if no node can be reached.
func (s *Session) NoteNamespaceNames(ctx context.Context, ids ...string) error {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		return id == "" || id == "*" || id == "public"
	})
	if len(ids) == 0 {
		return nil
	}
	all, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	if err != nil && api.Status(err) == 0 {
		return err
	}
	s.NoteNamesAmong(all, ids)
	return nil
}

// NoteNamesAmong is NoteNamespaceNames for a caller who has the namespaces.
func (s *Session) NoteNamesAmong(all []apiv1.Namespace, ids []string) {
	for _, id := range ids {
		if slices.ContainsFunc(all, func(n apiv1.Namespace) bool { return n.ID == id && n.Manual }) {
			continue
		}
		exists := slices.ContainsFunc(all, func(n apiv1.Namespace) bool { return n.ID == id })
		onlyBorrows := slices.ContainsFunc(all, func(n apiv1.Namespace) bool { return n.ID == id && len(n.Fallbacks) > 0 && n.Instances+n.Configs == 0 })
		named := NamespacesNamed(all, id)
		for _, n := range all {
			if slices.Contains(named, n.ID) {
				s.Note("%q is the name of the namespace with the id %s. Commands and clients take the id.", n.Name, n.ID)
			} else if !exists && Resembles(id, n.ID) {
				s.Note("There is no namespace %q so far. Did you mean %s?", id, n.ID)
			} else if onlyBorrows && n.Instances > 0 && Resembles(id, n.ID) { // the same typo in namespaces set has made it
				s.Note("Namespace %q has a fallback, but no instance of its own. Did you mean %s?", id, n.ID)
			}
		}
	}
}

// NamespacesNamed is mistakes.NamespacesNamed for the API's list, which also has namespaces that are only in use.
func NamespacesNamed(all []apiv1.Namespace, text string) []string {
	var records []registry.Namespace
	for _, n := range all {
		if n.Manual || n.ID != text {
			records = append(records, registry.Namespace{ID: n.ID, Name: n.Name})
		}
	}
	return mistakes.NamespacesNamed(records, text)
}
