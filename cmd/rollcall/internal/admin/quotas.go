package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newQuotas() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "quotas",
		GroupID: cli.GroupChange,
		Short:   "Show what namespaces use, and limit their growth",
		Example: "  rollcall quotas\n  rollcall quotas set staging --instances 5000 --bytes 64MiB",
	})
	cmd.AddCommand(newQuotaSet(), newQuotaDelete(), newBudget(), newQuotaConfigs())
	return inNamespace(cmd, func(ctx context.Context, s *cli.Session, namespace string) error {
		count := func(n int64) string { return strconv.FormatInt(n, 10) }
		all, err := api.List[apiv1.NamespaceQuota](ctx, s.API, api.Path("quotas"), nil)
		if err != nil {
			return err
		}
		empty := "No namespace that you may read holds anything or has a quota."
		if namespace != "" {
			all = slices.DeleteFunc(all, func(n apiv1.NamespaceQuota) bool { return n.Namespace != namespace })
			empty = "Namespace " + namespace + " holds nothing and has no quota, or you may not read it."
		}
		err = cli.Listing[apiv1.NamespaceQuota]{
			Header: []any{"NAMESPACE", "INSTANCES", "SERVICES", "BYTES", "CONFIG BYTES", "CONTENTS", "HISTORY"},
			Name:   func(n apiv1.NamespaceQuota) string { return n.Namespace },
			Row: func(n apiv1.NamespaceQuota) []any {
				return []any{n.Namespace, usedOf(n.Used.Instances, n.Quota.Instances, count),
					usedOf(n.Used.Services, n.Quota.Services, count), usedOf(n.Used.Bytes, n.Quota.Bytes, size),
					usedOf(n.Configs.Total(), n.Quota.ConfigBytes, size), size(n.Configs.Contents), size(n.Configs.History)}
			},
			Empty: empty,
		}.Print(s, all)
		if err != nil || s.Format != output.Table || !slices.ContainsFunc(all, func(n apiv1.NamespaceQuota) bool { return n.Configs.Total() > 0 }) {
			return err
		}
		return noteLargestConfigs(ctx, s, namespace)
	})
}

// inNamespace makes cmd a remote command whose namespace is its argument or -n, never that of the context. Only a list needs none.
func inNamespace(cmd *cobra.Command, run func(ctx context.Context, s *cli.Session, namespace string) error) *cobra.Command {
	namespace := cmd.Flags().StringP("namespace", "n", "", "namespace `id`")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	if !cli.IsList(cmd) {
		cli.AddAllow(cmd, apiv1.StopNamespaceName)
	}
	if cmd.Use != cmd.Name() {
		cmd.ValidArgsFunction = cli.Positional(cli.CompleteNamespaces())
	}
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := cli.SetFromArgument(cmd, "namespace", args); err != nil {
			return err
		}
		if *namespace == "" && !cli.IsList(cmd) {
			return cli.Usagef("%s needs NAMESPACE: see %s --help", cmd.Name(), cmd.CommandPath())
		}
		var err error
		if cli.IsList(cmd) {
			err = s.NoteNamespaceNames(ctx, *namespace)
		} else {
			err = s.CheckNamespace(ctx, *namespace)
		}
		if err != nil {
			return err
		}
		return run(ctx, s, *namespace)
	})
}

func noteLargestConfigs(ctx context.Context, s *cli.Session, namespace string) error {
	largest, err := api.First[apiv1.ConfigHolder](ctx, s.API, api.Path("configs", "usage"), api.Query("namespace", namespace), 3)
	if api.Status(err) == http.StatusServiceUnavailable { // this node serves no configurations
		return nil
	}
	if len(largest) > 0 {
		s.Note("The largest configurations; rollcall quotas configs lists more:")
	}
	for _, c := range largest {
		s.Note("  %s: contents %s, history %s", c.ConfigKey, size(c.Contents), size(c.History))
	}
	return err
}

func newQuotaConfigs() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "configs [NAMESPACE]",
		Short:   "List the configurations that use the most memory",
		Long:    "PRUNABLE is the size of the old versions. They are pruned when a publish needs room, or by rollcall configs trim.",
		Example: "  rollcall quotas configs\n  rollcall quotas configs staging --limit 5",
	})
	limit := cmd.Flags().Uint16("limit", 20, "at most this `number`; 0 for all")
	return inNamespace(cmd, func(ctx context.Context, s *cli.Session, namespace string) error {
		largest, err := api.First[apiv1.ConfigHolder](ctx, s.API, api.Path("configs", "usage"), api.Query("namespace", namespace), int(*limit)+min(int(*limit), 1))
		if err != nil {
			return err
		}
		if *limit > 0 && len(largest) > int(*limit) {
			largest = largest[:*limit]
			defer s.NoteCut(len(largest), "configurations")
		}
		return cli.Listing[apiv1.ConfigHolder]{
			Header: []any{"NAMESPACE", "GROUP", "DATA ID", "CONTENTS", "HISTORY", "PRUNABLE", "VERSIONS"},
			Name:   func(c apiv1.ConfigHolder) string { return spell.ConfigIn(namespace, c.ConfigKey) },
			Row: func(c apiv1.ConfigHolder) []any {
				contents := size(c.Contents)
				if c.Deleted {
					contents = "deleted"
				}
				return []any{c.Namespace, c.Group, c.DataID, contents, size(c.History), size(c.Spare), c.Versions}
			},
			Empty: "No configurations found that you may read.",
		}.Print(s, largest)
	})
}

func size(bytes int64) string { return humanize.IBytes(uint64(max(bytes, 0))) }

// usedOf shows a usage, and its limit if there is one.
func usedOf(used, limit int64, format func(int64) string) string {
	if limit == 0 {
		return format(used)
	}
	return fmt.Sprintf("%s of %s (%d%%)", format(used), format(limit), used*100/limit)
}

func newQuotaSet() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "set [NAMESPACE]",
		Short:   "Set limits of a namespace; those not named stay, and 0 removes one",
		Example: "  rollcall quotas set staging --instances 5000 --services 200 --bytes 64MiB",
	})
	f := cmd.Flags()
	instances := f.Uint32("instances", 0, "most instances, a `number`")
	services := f.Uint32("services", 0, "most services, a `number`")
	f.String("bytes", "", "most estimated memory of services and instances, a `size` such as 64MiB")
	f.String("config-bytes", "", "most estimated memory of configurations with their history, a `size`")
	return inNamespace(cmd, func(ctx context.Context, s *cli.Session, namespace string) error {
		if !f.Changed("instances") && !f.Changed("services") && !f.Changed("bytes") && !f.Changed("config-bytes") {
			return cli.Usagef("give at least one of --instances, --services, --bytes and --config-bytes")
		}
		var patch apiv1.QuotaPatch
		if f.Changed("instances") {
			patch.Instances = new(int64(*instances))
		}
		if f.Changed("services") {
			patch.Services = new(int64(*services))
		}
		var bytesErr, configErr error
		patch.Bytes, bytesErr = sizeFlag(cmd, "bytes")
		patch.ConfigBytes, configErr = sizeFlag(cmd, "config-bytes")
		if err := cmp.Or(bytesErr, configErr); err != nil {
			return err
		}
		return s.Change(ctx, write(http.MethodPatch, "quota", patch, "namespace", namespace), "Set the quota of namespace %s", namespace)
	})
}

// sizeFlag is nil for a flag that was not given.
func sizeFlag(cmd *cobra.Command, name string) (*int64, error) {
	flag := cmd.Flags().Lookup(name)
	if !flag.Changed {
		return nil, nil
	}
	n, err := humanize.ParseBytes(flag.Value.String())
	if err != nil || int64(n) < 0 {
		return nil, cli.Usagef("--%s %q: must be a size such as 64MiB", name, flag.Value)
	}
	return new(int64(n)), nil
}

func newQuotaDelete() *cobra.Command {
	return inNamespace(cli.AddReason(&cobra.Command{
		Use:     "delete [NAMESPACE]",
		Short:   "Remove all limits of a namespace",
		Example: "  rollcall quotas delete staging",
	}), func(ctx context.Context, s *cli.Session, namespace string) error {
		return withdraw(ctx, s, write(http.MethodDelete, "quota", nil, "namespace", namespace, "reason", s.Reason()),
			"Removed the quota of namespace %s", "there is no quota of namespace %s", namespace)
	})
}

func newBudget() *cobra.Command {
	return cli.Remote(&cobra.Command{
		Use:     "budget",
		Short:   "Show the size of the whole state and its budget",
		Example: "  rollcall quotas budget",
	}, func(ctx context.Context, s *cli.Session, _ []string) error {
		var b apiv1.StateBudget
		if err := s.API.Do(ctx, api.Request{Path: api.Path("budget")}, &b); err != nil {
			return err
		}
		return s.Print(b, func(t *output.Text) {
			if b.BudgetBytes == 0 {
				t.Line("The state takes %s. No member has a budget.", size(b.UsedBytes))
			} else {
				t.Line("The state takes %s. That is the budget of %s, the smallest of all members.", usedOf(b.UsedBytes, b.BudgetBytes, size), b.Node)
			}
			if b.Configs.Total() > 0 {
				t.Line("Of that, configurations take %s and their history %s.", size(b.Configs.Contents), usedOf(b.Configs.History, b.HistoryShareBytes, size))
			}
		})
	})
}
