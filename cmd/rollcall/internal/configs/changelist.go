package configs

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newChangeList() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use: "changes", Short: "List who changed which configuration and why, the newest first",
		Long: `List the changes in the histories of a namespace, as far as you may read them.
"rollcall configs diff NAME REPLACES REVISION" shows a change.`,
		Example: "  rollcall configs changes -n prod --since 24h\n  rollcall configs changes -A --author ann --since 7d --until 1d",
	})
	f := cmd.Flags()
	all := f.BoolP("all-namespaces", "A", false, "list all namespaces")
	since := f.String("since", "", "only from this `time` on: RFC 3339, or a duration before now such as 24h")
	until := f.String("until", "", "only before this `time`")
	by := f.String("author", "", "only those of this user, token:NAME or client address, a `name`")
	repeats := f.Bool("repeats", false, "also list the publishes that changed nothing")
	limit := f.Uint16("limit", 100, "at most this `number` of changes; 0 for all")
	return scoped(cmd, func(ctx context.Context, s session, _ []string) error {
		from, to, err := cli.Period(*since, *until, time.Now())
		if err != nil {
			return err
		}
		if *all {
			s.namespace = ""
		} else if err := s.checkOpen(ctx, s.namespace); err != nil {
			return err
		}
		most := int(*limit)
		entries, err := api.First[apiv1.ConfigChangeEntry](ctx, s.API, api.Path("configs", "changes"), api.Query("namespace", s.namespace,
			"group", s.group, "since", from, "until", to, "author", *by, "repeats", strconv.FormatBool(*repeats)), most+min(most, 1))
		if err != nil {
			return err
		}
		if most > 0 && len(entries) > most {
			entries = entries[:most]
			defer s.Note("There are older changes; --limit 0 lists all.")
		}
		return s.printChanges(entries)
	})
}

func (s session) printChanges(entries []apiv1.ConfigChangeEntry) error {
	first, where := 0, "any namespace"
	if s.namespace != "" {
		first, where = 1, "namespace "+s.namespace
	}
	err := cli.Listing[apiv1.ConfigChangeEntry]{
		Header: []any{"NAMESPACE", "TIME", "NAME", "REPLACES", "REVISION", "CHANGE", "BY", "REASON"}[first:],
		Name:   func(e apiv1.ConfigChangeEntry) string { return spell.ConfigIn(s.namespace, e.ConfigKey) },
		Row: func(e apiv1.ConfigChangeEntry) []any {
			replaces := ""
			if e.Replaces != 0 {
				replaces = fmt.Sprint(e.Replaces)
			}
			return []any{e.Namespace, e.Time, name(e.ConfigKey), replaces, e.Revision, describe(e.ConfigVersion), author(e.Author), e.Reason}[first:]
		},
		Empty: "No changes found that you may read in " + where + ".",
	}.Print(s.Session, entries)
	i := slices.IndexFunc(entries, func(e apiv1.ConfigChangeEntry) bool { return e.Replaces != 0 && !e.Deleted && !e.Repeats })
	if i >= 0 && s.Format == output.Table {
		e := entries[i]
		s.Note("To see a change: rollcall configs diff -n %s %s %d %d", e.Namespace, name(e.ConfigKey), e.Replaces, e.Revision)
	}
	return err
}
