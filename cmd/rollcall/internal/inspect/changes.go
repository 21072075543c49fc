package inspect

import (
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// printChanges prints the timeline of everything. limit is 0 for all lines.
func printChanges(ctx context.Context, s *cli.Session, query url.Values, limit int) (err error) {
	var found apiv1.Changes
	if found.Items, err = api.FirstPages(ctx, s.API, api.Path("changes"), query, &found, &found.Page, limit); err != nil {
		return err
	}
	if found.Next != "" {
		found.Next = "" // a script cannot pass it on
		defer s.NoteCut(limit, "changes")
	}
	defer noteDropped(s, found.CompleteSince)
	defer noteDoubts(s, apiv1.Doubts{Incomplete: found.Incomplete})
	if namespace := query.Get("namespace"); namespace != "" && !s.Cmd.Flags().Changed("namespace") && s.Format == output.Table {
		defer s.Note("This covers namespace %s; -A covers all.", namespace)
	}
	if len(found.Items) == 0 && s.Format == output.Table {
		s.Note("No changes found%s.", InNamespace(query.Get("namespace")))
		return nil
	}
	slices.Reverse(found.Items)
	return s.Print(found, func(t *output.Text) {
		t.Row("TIME", "KIND", "NAMESPACE", "NAME", "CHANGE")
		for _, c := range found.Items {
			name := c.Name
			if c.Group != "" {
				name = spell.Service(apiv1.ServiceKey{Group: c.Group, Service: c.Name})
			}
			t.Row(c.Time, c.Kind, c.Namespace, name, c.Summary)
			t.Name(spell.NameIn(query.Get("namespace"), c.Namespace, name))
		}
	})
}

func noteDropped(s *cli.Session, completeSince time.Time) {
	if !completeSince.IsZero() {
		s.Note("This is complete from %s on: a service keeps only its newest events. rollcall audit has what people changed before.", output.Cell(completeSince))
	}
}
