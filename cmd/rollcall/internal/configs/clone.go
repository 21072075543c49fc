package configs

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newClone() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use: "clone [NAME...]", Short: "Copy configurations to another namespace, with a plan first",
		Long: "Copy the formal contents and their attributes: those named, or else all of the namespace or of the group of -g.\n" +
			"The exit code is 7 if any was skipped.",
		Example:           "  rollcall configs clone shop.yaml -n dev --to-namespace prod --overwrite --diff",
		ValidArgsFunction: cli.Complete(completeNames),
	})
	to := cmd.Flags().String("to-namespace", "", "the `id` of the namespace that gets the copies")
	cli.CompleteFlag(cmd, "to-namespace", cli.CompleteNamespaces())
	overwrite := cmd.Flags().Bool("overwrite", false, "replace the configurations that exist and differ; otherwise they are skipped")
	addDiffFlags(cmd)
	addDryRun(cmd)
	addDraft(cmd)
	addStops(cmd, apiv1.WarnLostCanary, apiv1.WarnSimilarNamespace)
	cli.AddYes(cmd)
	addWait(cmd)
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		if *to == "" || *to == s.namespace {
			return cli.Usagef("clone needs --to-namespace with the id of a namespace other than %s", s.namespace)
		}
		if err := s.CheckNamespace(ctx, *to); err != nil {
			return err
		}
		sources, err := s.cloneSources(ctx, args)
		if err != nil {
			return err
		}
		entries := make([]entry, len(sources))
		for i, source := range sources {
			c := change(apiv1.ConfigClone, source.ConfigKey)
			c.Namespace, c.From, c.SkipExisting = *to, &apiv1.ConfigSource{Namespace: s.namespace}, !*overwrite
			entries[i] = entry{change: c, copied: copiedBytes(source)}
		}
		b, err := s.planBatch(ctx, entries)
		if err == nil {
			_, err = b.store(ctx, "Cloned", nil)
		}
		return err
	})
}

func (s session) cloneSources(ctx context.Context, names []string) (sources []apiv1.ConfigSummary, err error) {
	for _, typed := range names {
		k, err := s.key(typed)
		if err != nil {
			return nil, err
		}
		c, err := s.get(ctx, k)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(sources, func(named apiv1.ConfigSummary) bool { return named.ConfigKey == k }) {
			sources = append(sources, c.ConfigSummary)
		}
	}
	if len(names) == 0 {
		sources, err = s.list(ctx, s.namespace)
	}
	sources = slices.DeleteFunc(sources, func(c apiv1.ConfigSummary) bool {
		for _, v := range c.Grays {
			s.Note("The gray content %s of %s is not copied.", v.GrayName(), name(c.ConfigKey))
		}
		return c.Formal == nil
	})
	if err == nil && len(sources) == 0 {
		err = cli.Exitf(cli.ExitNotFound, "nothing to clone: no configuration that you may read matches in namespace %s", s.namespace)
	}
	return sources, err
}

// copiedBytes allows for the largest data key, which a summary does not show.
func copiedBytes(c apiv1.ConfigSummary) int {
	const dataKey = 8 << 10
	v := c.Formal
	bytes := v.Bytes + len(v.AppName) + len(v.Description) + len(v.Tags) + len(v.Use) + len(v.Effect) + len(v.Schema)
	if c.Encrypted {
		bytes += dataKey
	}
	return bytes
}
