package cli

import (
	"cmp"
	"context"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// AddNamespaceStops gives --allow to a command that calls CheckNamespace.
func AddNamespaceStops(cmd *cobra.Command) {
	AddAllow(cmd, apiv1.StopEmptyNamespace, apiv1.StopNamespaceName)
}

// CheckNamespace is NoteNamespaceNames for a command that writes to the namespace id, which its flag -n may have given.
// It stops at an empty -n or variable, which is most likely a script's slip, and at another namespace's display name.
func (s *Session) CheckNamespace(ctx context.Context, id string) error {
	everywhere, _ := s.Cmd.Flags().GetBool("all-namespaces")
	if source := s.emptyNamespaceSource(id); source != "" && !everywhere {
		target := "every namespace"
		if id != "" {
			target = "namespace " + id
		}
		empty := apiv1.Stop{Name: apiv1.StopEmptyNamespace, Message: source + " is empty, so this would change " + target + ". Name the namespace."}
		if err := s.Pass(ExitUsage, []apiv1.Stop{empty}); err != nil {
			return err
		}
	}
	all, err := s.namespacesFor(ctx, id)
	if err != nil {
		return err
	}
	return s.CheckNamespacesAmong(all, []string{id})
}

// emptyNamespaceSource names the flag or variable that is set but empty, and has left the command with the namespace id.
// A command that covers all namespaces by default, and so has the id "", does not read the variable.
func (s *Session) emptyNamespaceSource(id string) string {
	flag := s.Cmd.Flag("namespace")
	variable, isSet := os.LookupEnv(EnvNamespace)
	switch {
	case flag.Changed && flag.Value.String() == "":
		return "-n"
	case !flag.Changed && isSet && variable == "" && id == cmp.Or(s.Saved.Namespace, registry.DefaultNamespace):
		return EnvNamespace
	}
	return ""
}

// CheckNamespacesAmong stops at a display name among the ids that a command is about to store, and notes those that may be mistyped.
func (s *Session) CheckNamespacesAmong(all []apiv1.Namespace, ids []string) error {
	var stops []apiv1.Stop
	for _, id := range ids {
		named := NamespacesNamed(all, id)
		for _, meant := range named {
			stops = append(stops, apiv1.Stop{Name: apiv1.StopNamespaceName, Message: mistakes.DisplayNameText(id, meant)})
		}
		if len(named) == 0 && mayBeMistaken(id) {
			s.NoteNamesAmong(all, []string{id})
		}
	}
	return s.Pass(ExitUsage, stops)
}

// namespacesFor lists the namespaces if one of ids may be mistaken. It fails only if no node can be reached.
func (s *Session) namespacesFor(ctx context.Context, ids ...string) ([]apiv1.Namespace, error) {
	if !slices.ContainsFunc(ids, mayBeMistaken) {
		return nil, nil
	}
	all, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	if err != nil && api.Status(err) == 0 {
		return nil, err
	}
	return all, nil
}

func mayBeMistaken(id string) bool { return id != "" && id != "*" && id != registry.DefaultNamespace }

// NoteNamespaceNames tells the user the id that was meant when one of ids is the name of another namespace, or
// does not exist and resembles one. The command goes on with what was typed, since clients can use any id. It fails only if no node can be reached.
func (s *Session) NoteNamespaceNames(ctx context.Context, ids ...string) error {
	all, err := s.namespacesFor(ctx, ids...)
	s.NoteNamesAmong(all, slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !mayBeMistaken(id) }))
	return err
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
				s.Note("%s", mistakes.DisplayNameText(n.Name, n.ID))
			} else if !exists && Resembles(id, n.ID) {
				s.Note("There is no namespace %q so far. Did you mean %s?", id, n.ID)
			} else if onlyBorrows && n.Instances > 0 && Resembles(id, n.ID) { // the same typo in namespaces set has made it
				s.Note("Namespace %q has a fallback, but no instance of its own. Did you mean %s?", id, n.ID)
			}
		}
	}
}

// NamespacesNamed is mistakes.NamespacesNamed for the API's list, which also has namespaces that are only in use. Their name is their id.
func NamespacesNamed(all []apiv1.Namespace, text string) []string {
	var records []registry.Namespace
	for _, n := range all {
		named := n.Name != n.ID && n.ID != text
		if n.Manual || named {
			records = append(records, registry.Namespace{ID: n.ID, Name: n.Name})
		}
	}
	return mistakes.NamespacesNamed(records, text)
}
