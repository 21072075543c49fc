package manifest

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// passDependents stops at what the pruned namespaces would take with them, unless the other changes remove it first.
// It gives the deletions their confirmation.
func passDependents(ctx context.Context, s *cli.Session, changes []change) error {
	deletions := map[int]plans.Deletion{}
	var stops []apiv1.Stop
	for i, c := range changes {
		if c.Kind != "namespace" || c.Action != remove {
			continue
		}
		d, err := plans.AskDeletion(ctx, s, c.Name)
		if err != nil {
			return err
		}
		remaining := dependentsAfter(changes[:i], d)
		if err := d.Check(remaining); err != nil {
			return err
		}
		if !d.Unknown {
			d.Stops = apiv1.DependentStops(c.Name, remaining)
		}
		if slices.Equal(remaining, d.Dependents) { // else the earlier changes outdate the plan's tag
			changes[i].request.IfTag = d.Request(s).IfTag
		}
		deletions[i] = d
		stops = append(stops, d.Stops...)
	}
	if err := plans.PassDeletions(s, stops); err != nil {
		return err
	}
	for i, d := range deletions {
		changes[i].request.Query = d.Request(s).Query
	}
	return nil
}

// dependentsAfter are those that a namespace has once some changes are made.
func dependentsAfter(changes []change, d plans.Deletion) []apiv1.NamespaceDependent {
	all := slices.Clone(d.Dependents)
	for _, c := range changes {
		changed := apiv1.NamespaceDependent{Kind: c.Kind, Name: c.Name}
		all = slices.DeleteFunc(all, func(other apiv1.NamespaceDependent) bool { return other == changed })
		if c.Action != remove && c.names(d.Namespace) {
			all = append(all, changed)
		}
	}
	return all
}

// names reports whether a change stores a permission for a namespace, or a fallback to it.
func (c change) names(namespace string) bool {
	if c.Kind == "permission" {
		return dependents.IsOnlyFor(c.request.Query.Get("resource"), namespace)
	}
	spec, _ := c.request.Body.(apiv1.FallbackSpec)
	return slices.ContainsFunc(spec.Sources, func(text string) bool {
		source, err := fallback.ParseScope(text)
		return err == nil && source.Namespace == namespace
	})
}
