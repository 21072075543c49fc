package manifest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// onlyNamespace is the namespace of all entries, since such a file is probably meant for -n.
// It is "" if the file has no namespace or several, or a section for accounts.
func (m *manifest) onlyNamespace() string {
	named := map[string]bool{}
	for _, f := range m.Fallbacks {
		named[f.Namespace] = true
	}
	_ = m.eachName(func(kind, name string) error { // which returns only this function's errors
		if kind == "namespace" {
			named[name] = true
		}
		return nil
	})
	if len(named) != 1 || m.Users != nil || m.Permissions != nil {
		return ""
	}
	return slices.Collect(maps.Keys(named))[0]
}

// passOtherNamespaces stops if the file of one namespace would prune another, as after a forgotten -n.
func passOtherNamespaces(s *cli.Session, want *manifest, changes []change) error {
	own := want.onlyNamespace()
	if own == "" {
		return nil
	}
	first := map[string]change{}
	for _, c := range changes {
		id := c.request.Query.Get("namespace")
		if _, seen := first[id]; !seen && id != "" && id != own {
			first[id] = c
		}
	}
	var stops []apiv1.Stop
	for _, id := range slices.Sorted(maps.Keys(first)) {
		c := first[id]
		message := fmt.Sprintf("the file has nothing of namespace %s, but --prune covers it too: it would %s the %s %s", id, c.Action, c.Kind, c.Name)
		stops = append(stops, apiv1.Stop{Name: cli.StopOtherNamespace, Message: message})
	}
	return s.Pass(cli.ExitFailure, stops, "To prune only the file's namespace, pass -n "+own)
}
