package configs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// trimOutcome is what `configs trim -o json` prints.
type trimOutcome struct {
	Items      []apiv1.ConfigTrimItem `json:"items"`
	Versions   int                    `json:"versions"`
	FreedBytes int64                  `json:"freedBytes"`
	Trimmed    bool                   `json:"trimmed"`
	// Deleted are the deleted configurations, whose last contents a trim keeps, the largest first.
	Deleted []apiv1.ConfigHolder `json:"deleted,omitempty"`
}

func newTrim() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "trim [NAME]", Short: "Remove old versions from the history, for administrators",
		Long: `Without NAME and -n, bring the history of the whole cluster down to its share of the state budget; the
oldest versions of the largest history are pruned first. With -n or NAME, remove all that is older than the previous
contents. Present and previous contents always stay, and no client notices.`,
		Example:           "  rollcall configs trim --dry-run\n  rollcall configs trim -n dev --yes\n  rollcall configs trim -n prod rules.json",
		ValidArgsFunction: cli.Positional(cli.Complete(completeNames)),
	})
	dryRun := cmd.Flags().Bool("dry-run", false, "show the plan without removing anything")
	cli.AddAllow(cmd, apiv1.StopNamespaceName)
	cli.AddYes(cmd)
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		selection, where, err := s.trimSelection(ctx, args)
		if err != nil {
			return err
		}
		if err := s.CheckNamespace(ctx, selection.Get("namespace")); err != nil {
			return err
		}
		var out trimOutcome
		if out.Items, err = api.List[apiv1.ConfigTrimItem](ctx, s.API, api.Path("configs", "trim"), selection); err != nil {
			return err
		}
		for _, item := range out.Items {
			out.Versions, out.FreedBytes = out.Versions+item.Versions, out.FreedBytes+item.FreedBytes
		}
		if len(args) == 0 {
			if out.Deleted, err = s.deletedHolders(ctx, selection.Get("namespace")); err != nil {
				return err
			}
		}
		if len(out.Items) == 0 {
			return s.Print(out, func(t *output.Text) {
				t.Line("Nothing to trim in %s.", where)
				out.renderDeleted(t)
			})
		}
		plan := func(t *output.Text) { out.render(t, where) }
		if *dryRun {
			return s.Print(out, plan)
		}
		fmt.Fprintln(s.Cmd.ErrOrStderr(), strings.TrimSpace(output.Render(plan)))
		if err := s.Confirm("Remove these versions for good?"); err != nil {
			return err
		}
		if err := s.trim(ctx, out.Items); err != nil {
			return err
		}
		out.Trimmed = true
		return s.Print(out, func(t *output.Text) { t.Line("Removed %s.", out.total()) })
	})
}

// trimSelection takes a whole namespace only from -n, never from the context or the environment.
func (s session) trimSelection(ctx context.Context, args []string) (selection url.Values, where string, err error) {
	flag := s.Cmd.Flags().Lookup("namespace")
	switch {
	case flag.Changed && strings.TrimSpace(flag.Value.String()) == "":
		return nil, "", cli.Usagef("-n is empty: name a namespace, or leave -n out")
	case len(args) > 0 && args[0] == "":
		return nil, "", cli.Usagef("NAME is empty: name a configuration, or leave it out")
	case len(args) > 0:
		k, err := s.key(args[0])
		return query(k), k.String(), err
	case s.Cmd.Flags().Changed("group"):
		return nil, "", cli.Usagef("-g needs a NAME")
	case flag.Changed:
		return api.Query("namespace", s.namespace), "namespace " + s.namespace, nil
	}
	var b apiv1.StateBudget
	if err := s.API.Get(ctx, api.Path("budget"), nil, &b); err != nil {
		return nil, "", err
	}
	if b.BudgetBytes == 0 {
		return nil, "", errors.New("no member has a state budget, so the history has no share to be trimmed to: give -n or NAME")
	}
	return api.Query("keepBytes", fmt.Sprint(b.HistoryShareBytes)), fmt.Sprintf("the whole cluster, whose history takes %s and has a share of %s",
		humanize.IBytes(uint64(b.Configs.History)), humanize.IBytes(uint64(b.HistoryShareBytes))), nil
}

func (s session) deletedHolders(ctx context.Context, namespace string) ([]apiv1.ConfigHolder, error) {
	holders, err := api.List[apiv1.ConfigHolder](ctx, s.API, api.Path("configs", "usage"), api.Query("namespace", namespace))
	return slices.DeleteFunc(holders, func(h apiv1.ConfigHolder) bool { return !h.Deleted }), err
}

// trim removes no revision above those of the plan, apart from those whose text stays.
func (s session) trim(ctx context.Context, items []apiv1.ConfigTrimItem) error {
	done := 0
	for batch := range slices.Chunk(items, apiv1.MaxConfigCuts) {
		var body apiv1.ConfigTrim
		for _, item := range batch {
			body.Cuts = append(body.Cuts, item.ConfigCut)
		}
		if _, err := s.Write(ctx, api.Request{Method: http.MethodPost, Path: api.Path("configs", "trim"), Body: body}); err != nil {
			return fmt.Errorf("%d of %d configurations were trimmed: %w", done, len(items), err)
		}
		done += len(batch)
	}
	return nil
}

func (o trimOutcome) render(t *output.Text, where string) {
	t.Row("NAMESPACE", "NAME", "REMOVE", "KEEP", "FREES")
	for _, item := range o.Items {
		t.Row(item.Namespace, name(item.ConfigKey), item.Versions, item.Left, humanize.IBytes(uint64(item.FreedBytes)))
	}
	t.Line("Plan for %s: remove %s.", where, o.total())
	o.renderDeleted(t)
}

func (o trimOutcome) renderDeleted(t *output.Text) {
	const named = 5
	if len(o.Deleted) == 0 {
		return
	}
	var bytes int64
	for _, h := range o.Deleted {
		bytes += h.History - h.Spare
	}
	t.Line("A trim keeps the last contents of %d deleted configurations (%s); rollcall configs delete --purge erases them. The largest (-o json lists all):",
		len(o.Deleted), humanize.IBytes(uint64(bytes)))
	for _, h := range o.Deleted[:min(len(o.Deleted), named)] {
		t.Line("  %s in namespace %s", name(h.ConfigKey), h.Namespace)
	}
}

func (o trimOutcome) total() string {
	return fmt.Sprintf("%d versions (%s) from the history of %d configurations", o.Versions, humanize.IBytes(uint64(o.FreedBytes)), len(o.Items))
}
