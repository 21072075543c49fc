package configs

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// watchInterval lies between two looks at the history.
const watchInterval = 500 * time.Millisecond

func newList(use string) *cobra.Command {
	cmd := cli.List(&cobra.Command{Use: use, Short: "List and search configurations"})
	f := cmd.Flags()
	all := f.BoolP("all-namespaces", "A", false, "list all namespaces")
	search := f.StringP("search", "q", "", "only those with this `text` in the dataId, group, application name or tags, in any case; * is any text")
	content := f.String("content", "", "only those with this `text` in the content, in any case; * is any text")
	deleted := f.Bool("deleted", false, "list the deleted ones that rollback can bring back")
	order := f.String("sort", "name", "`order`: name, or time for the last changed first")
	return scoped(cmd, func(ctx context.Context, s session, _ []string) error {
		if *order != "name" && *order != "time" {
			return cli.Usagef("--sort %q: must be name or time", *order)
		}
		l := cli.Listing[apiv1.ConfigSummary]{
			Header: []any{"NAMESPACE", "GROUP", "DATA ID", "TYPE", "SIZE", "REVISION", "AGE", "BY", "GRAY"},
			Name:   func(c apiv1.ConfigSummary) string { return spell.ConfigIn(s.namespace, c.ConfigKey) },
			Row:    summaryRow, Empty: "No configurations found.",
		}
		if *all {
			s.namespace = ""
		} else {
			if err := s.checkOpen(ctx, s.namespace); err != nil {
				return err
			}
			l.Header, l.Row = l.Header[1:], func(c apiv1.ConfigSummary) []any { return summaryRow(c)[1:] }
			l.Empty = "No configurations found that you may read in namespace " + s.namespace + "; -A lists all namespaces."
		}
		return l.Fetch(ctx, s.Session, "configs",
			api.Query("namespace", s.namespace, "group", s.group, "search", *search, "content", *content, "deleted", strconv.FormatBool(*deleted),
				"sort", strings.TrimPrefix(*order, "name")))
	})
}

func summaryRow(c apiv1.ConfigSummary) []any {
	var grays []string
	for _, v := range c.Grays {
		grays = append(grays, v.Gray.Name)
	}
	formal := []any{"", "", "", "", ""}
	if v := c.Formal; v != nil {
		formal = []any{v.Type, humanize.IBytes(uint64(v.Bytes)), v.Revision, output.Age(v.Time), author(v.Author)}
	} else if v := c.Deletion; v != nil {
		formal = []any{"", "", v.Revision, output.Age(v.Time), author(v.Author)}
	}
	return slices.Concat([]any{c.Namespace, c.Group, c.DataID}, formal, []any{grays})
}

func author(o apiv1.Origin) string {
	if o.User != "" && o.Address != "" {
		return o.User + " at " + o.Address
	}
	return o.User + o.Address
}

func newGet() *cobra.Command {
	cmd := &cobra.Command{
		Use: "get NAME [REVISION|GRAY]", Short: "Print a content, byte for byte",
		Long:    "Print the content alone. -o json adds its attributes and gray contents. On a terminal, control characters are escaped.",
		Example: "  rollcall configs get shop.yaml > shop.yaml\n  rollcall configs get SEATA_GROUP/seata.properties --revision 120",
	}
	revision := cmd.Flags().Uint64("revision", 0, "an earlier `revision`, from history")
	gray := addGray(cmd, "the gray content of this `name`", "revision")
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		c, err := s.get(ctx, k, "revision", fmt.Sprint(*revision), "gray", *gray)
		if err != nil {
			return err
		}
		if s.Format != output.Table {
			return s.Print(c, nil)
		}
		return writeText(s.W, c.Content)
	})
}

func newHistory() *cobra.Command {
	cmd := cli.List(&cobra.Command{Use: "history NAME", Short: "List the changes of a configuration, the newest first"})
	limit := cmd.Flags().Uint16("limit", 0, "at most this `number` of changes; 0 for all")
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		versions, err := s.history(ctx, k)
		if err != nil {
			return err
		}
		if *limit > 0 && len(versions) > int(*limit) {
			versions = versions[:*limit]
			defer s.NoteCut(len(versions), "changes")
		}
		return cli.Listing[apiv1.ConfigVersion]{
			Header: []any{"REVISION", "TIME", "CHANGE", "SIZE", "BY", "REASON"},
			Name:   func(v apiv1.ConfigVersion) string { return fmt.Sprint(v.Revision) },
			Row: func(v apiv1.ConfigVersion) []any {
				size := ""
				if !v.Deleted {
					size = humanize.IBytes(uint64(v.Bytes))
				}
				return []any{v.Revision, v.Time, describe(v), size, author(v.Author), v.Reason}
			},
		}.Print(s.Session, versions)
	})
}

// describe says what a version did.
func describe(v apiv1.ConfigVersion) string {
	what, source := "updated", ""
	switch {
	case v.Deleted:
		what = "deleted"
	case v.Kind == apiv1.ConfigKindPromote:
		return strings.TrimSpace("promoted " + v.FromGray)
	case v.Kind == apiv1.ConfigKindRollback:
		what, source = "rolled back", " to "
	case v.Kind == apiv1.ConfigKindRestore:
		what, source = "restored", " from "
	case v.Kind == apiv1.ConfigKindClone:
		what, source = "cloned", " from "
	case v.Repeats:
		what = "repeated"
	case v.Replaces == 0:
		what = "created"
	}
	if v.Gray != nil {
		what += " gray " + v.Gray.Name
	}
	if source != "" && v.From != 0 {
		what += fmt.Sprint(source, v.From)
	}
	return what
}

// audience says which clients a gray content is for.
func audience(g apiv1.ConfigGray) string {
	switch {
	case g.Name == "beta":
		return "address in " + g.Rule
	case strings.HasPrefix(g.Name, "tag_"):
		return "tag " + g.Rule
	}
	return "labels " + g.Rule
}

func newWatch() *cobra.Command {
	cmd := &cobra.Command{
		Use: "watch NAME", Short: "Print a configuration and then each change, until Ctrl-C",
		Long: "Print the present content and then each new one, gray ones too. -o json prints one object a line.",
	}
	return named(cmd, func(ctx context.Context, s session, k apiv1.ConfigKey, _ []string) error {
		w := watcher{session: s, key: k}
		return s.Follow(ctx, func() (time.Duration, error) { return watchInterval, w.step(ctx) })
	})
}

// watcher prints the versions of one key in order.
type watcher struct {
	session
	key     apiv1.ConfigKey
	started bool
	// last is the newest version that has been dealt with; its revision is 0 while the key holds nothing.
	last uint64
}

func (w *watcher) step(ctx context.Context) error {
	versions, err := api.List[apiv1.ConfigVersion](ctx, w.API, api.Path("config", "history"), query(w.key))
	if err != nil {
		return err
	}
	known := slices.IndexFunc(versions, func(v apiv1.ConfigVersion) bool { return v.Revision == w.last })
	if known < 0 && (!w.started || w.last != 0) {
		return w.start(ctx, versions) // also after a restore or a purge
	}
	if known >= 0 {
		versions = versions[:known]
	}
	for _, v := range slices.Backward(versions) {
		if err := w.print(ctx, v); err != nil {
			return err
		}
		w.last = v.Revision
	}
	return nil
}

// start prints the present formal content.
func (w *watcher) start(ctx context.Context, versions []apiv1.ConfigVersion) error {
	if i := slices.IndexFunc(versions, isFormal); i < 0 || versions[i].Deleted {
		w.Note("%s does not exist; waiting.", name(w.key))
	} else if err := w.print(ctx, versions[i]); err != nil {
		return err
	}
	if w.started, w.last = true, 0; len(versions) > 0 {
		w.last = versions[0].Revision
	}
	return nil
}

func isFormal(v apiv1.ConfigVersion) bool { return v.Gray == nil }

func (w *watcher) print(ctx context.Context, v apiv1.ConfigVersion) (err error) {
	c := apiv1.Config{ConfigSummary: apiv1.ConfigSummary{ConfigKey: w.key}, Version: v}
	if !v.Deleted {
		if c, err = w.get(ctx, w.key, "revision", fmt.Sprint(v.Revision)); api.IsNotFound(err) {
			return nil // it has just left the history, so a later one follows
		} else if err != nil {
			return err
		}
	}
	err = w.Stream(c, func(t *output.Text) {
		t.Line("--- revision %d: %s at %s by %s", v.Revision, describe(v), output.Cell(v.Time), output.Cell(author(v.Author)))
	})
	if err != nil || w.Format != output.Table || v.Deleted {
		return err
	}
	return writeText(w.W, strings.TrimSuffix(c.Content, "\n")+"\n")
}
