// Package admin holds the commands for namespaces, switches, accounts, the audit log, and
// the user's own logins and contexts.
package admin

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Commands returns the top-level commands of this package.
func Commands() []*cobra.Command {
	accounts := newAccounts()
	accounts.AddCommand(newRoleExplanation())
	return []*cobra.Command{
		newNamespaces(), newQuotas(), newSwitches(), accounts, newTokens(), newAudit(),
		newLogin(), newLogout(), newWhoami(), newContexts(),
	}
}

// write is a change of the resource that the names and values in selector select.
func write(method, resource string, body any, selector ...string) api.Request {
	return api.Request{Method: method, Path: api.Path(resource), Query: api.Query(selector...), Body: body}
}

func newNamespaces() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "namespaces",
		GroupID: cli.GroupChange,
		Short:   "List, create and delete namespaces",
		Example: "  rollcall namespaces\n  rollcall namespaces set prod --name Production",
	}
	cmd.AddCommand(newNamespaceSet(), cli.Remote(cli.AddReason(&cobra.Command{
		Use:               "delete ID",
		Short:             "Delete a namespace that has no services and no configurations",
		Example:           "  rollcall namespaces delete staging",
		ValidArgsFunction: cli.Positional(cli.CompleteNamespaces()),
	}), func(ctx context.Context, s *cli.Session, args []string) error {
		if err := s.NoteNamespaceNames(ctx, args[0]); err != nil {
			return err
		}
		return s.Change(ctx, write(http.MethodDelete, "namespace", nil, "namespace", args[0]),
			"Deleted namespace %s", args[0])
	}))
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		return cli.Listing[apiv1.Namespace]{
			Header: []any{"ID", "NAME", "SERVICES", "INSTANCES", "UNHEALTHY", "CONFIGS", "DESCRIPTION"},
			Row: func(n apiv1.Namespace) []any {
				return []any{n.ID, n.Name, n.Services, n.Instances, n.Unhealthy, n.Configs, n.Description}
			},
			Empty: "You may read no namespace.",
		}.Fetch(ctx, s, "namespaces", nil)
	})
}

func newNamespaceSet() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:               "set ID",
		Aliases:           []string{"create"},
		Short:             "Create a namespace or change its name and description",
		Example:           `  rollcall namespaces set prod --name Production --description "Customer traffic"`,
		ValidArgsFunction: cli.Positional(cli.CompleteNamespaces()),
	})
	var spec apiv1.NamespaceSpec
	cmd.Flags().StringVar(&spec.Name, "name", "", "display `name`; default: the id")
	cmd.Flags().StringVar(&spec.Description, "description", "", "free `text`")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		all, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(all, func(n apiv1.Namespace) bool { return n.ID == args[0] }); i >= 0 {
			spec.Name = cmp.Or(spec.Name, all[i].Name)
			if !cmd.Flags().Changed("description") {
				spec.Description = all[i].Description
			}
		}
		return s.Change(ctx, write(http.MethodPut, "namespace", spec, "namespace", args[0]),
			"Set namespace %s", args[0])
	})
}

func newSwitches() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "switches",
		GroupID: cli.GroupCluster,
		Short:   "List and change the settings that all nodes share",
		Example: "  rollcall switches\n  rollcall switches set pushEnabled false",
	}
	cmd.AddCommand(cli.Remote(cli.AddReason(&cobra.Command{
		Use:               "set NAME VALUE",
		Short:             "Change a switch on all nodes",
		Example:           `  rollcall switches set expireInstance false --reason "network maintenance"`,
		ValidArgsFunction: cli.Positional(cli.CompleteNames("switches", func(v apiv1.Switch) string { return v.Name })),
	}), func(ctx context.Context, s *cli.Session, args []string) error {
		put := write(http.MethodPut, "switch", apiv1.SwitchValue{Value: args[1]}, "name", args[0])
		return s.Change(ctx, put, "Set %s to %s", args[0], args[1])
	}))
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		return cli.Listing[apiv1.Switch]{
			Header: []any{"NAME", "VALUE", "DEFAULT", "DESCRIPTION"},
			Row:    func(v apiv1.Switch) []any { return []any{v.Name, v.Value, v.Default, v.Description} },
		}.Fetch(ctx, s, "switches", nil)
	})
}
