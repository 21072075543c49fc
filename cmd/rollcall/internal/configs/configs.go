// Package configs holds `rollcall configs`: the daily work with configurations, over the native API.
package configs

import (
	"cmp"
	"context"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Command returns `configs` with its subcommands.
func Command() *cobra.Command {
	cmd := newList("configs")
	cmd.GroupID, cmd.Short = cli.GroupChange, "List, publish and roll back configurations"
	cmd.Long = "Without a subcommand, list configurations. NAME is DATAID or GROUP/DATAID."
	cmd.Example = `  rollcall configs -n prod --content jdbc:
  rollcall configs get shop.yaml > shop.yaml
  rollcall configs set shop.yaml -f shop.yaml --wait`
	cmd.AddCommand(newList("list"), newGet(), newSet(), newEdit(), newDelete(), newHistory(), newDiff(), newRollback(), newPromote(),
		newListeners(), newWatch(), newExport(), newImport(), newApply(), newClone(), newHold(), newChangeList(), newTrim(),
		newDrafts(), newApprove(), newDiscard())
	return cmd
}

// session is one run of a command in a namespace.
type session struct {
	*cli.Session
	namespace string
	// group is empty unless -g was given.
	group string
	// warned holds the warnings that have been printed, since a plan and a wait can find the same.
	warned map[warning]bool
}

// scoped makes cmd a remote command with -n and -g.
func scoped(cmd *cobra.Command, run func(ctx context.Context, s session, args []string) error) *cobra.Command {
	cmd.Flags().StringP("namespace", "n", "", "namespace `id`; default: the context's, or public ("+cli.EnvNamespace+")")
	cmd.Flags().StringP("group", "g", "", "group `name`; a named configuration is in DEFAULT_GROUP unless it is written GROUP/DATAID")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		scope := scopeOf(s)
		if err := scope.checkDraftFlags(); err != nil {
			return err
		}
		if err := scope.checkNamespace(ctx); err != nil {
			return err
		}
		return run(ctx, scope, args)
	})
}

func scopeOf(s *cli.Session) session {
	flag := func(name string) string { return s.Cmd.Flags().Lookup(name).Value.String() }
	namespace := cmp.Or(flag("namespace"), os.Getenv(cli.EnvNamespace), s.Saved.Namespace, registry.DefaultNamespace)
	return session{Session: s, namespace: namespace, group: flag("group"), warned: map[warning]bool{}}
}

// named is scoped for a command whose first argument is NAME. run gets the other arguments.
func named(cmd *cobra.Command, run func(ctx context.Context, s session, k apiv1.ConfigKey, args []string) error) *cobra.Command {
	cmd.ValidArgsFunction = cli.Positional(cli.Complete(completeNames))
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		k, err := s.key(args[0])
		if err != nil {
			return err
		}
		return run(ctx, s, k, args[1:])
	})
}

func completeNames(ctx context.Context, plain *cli.Session, _ []string, _ string) ([]string, error) {
	s := scopeOf(plain)
	return cli.Names(ctx, plain, "configs", api.Query("namespace", s.namespace, "group", s.group),
		func(c apiv1.ConfigSummary) string { return name(c.ConfigKey) })
}

// key reads NAME. It also takes GROUP@@DATAID, as services are written.
func (s session) key(text string) (apiv1.ConfigKey, error) {
	group, dataID, found := strings.Cut(strings.Replace(text, "@@", "/", 1), "/")
	switch {
	case !found:
		group, dataID = cmp.Or(s.group, registry.DefaultGroup), text
	case group == "" || group == "." || group == ".." || dataID == "" || strings.Contains(dataID, "/"):
		return apiv1.ConfigKey{}, cli.Usagef("NAME %q: must be DATAID or GROUP/DATAID, not a path", text)
	case s.group != "" && s.group != group:
		return apiv1.ConfigKey{}, cli.Usagef("%s is not in the group %s that -g names", text, s.group)
	}
	return apiv1.ConfigKey{Namespace: s.namespace, Group: group, DataID: dataID}, nil
}

// name spells a key as NAME does.
func name(k apiv1.ConfigKey) string { return spell.Config(k) }

func query(k apiv1.ConfigKey, more ...string) url.Values {
	return api.Query(append(more, "namespace", k.Namespace, "group", k.Group, "dataId", k.DataID)...)
}

// get reads the formal content, or the one that further parameters select.
func (s session) get(ctx context.Context, k apiv1.ConfigKey, more ...string) (c apiv1.Config, err error) {
	err = s.API.Get(ctx, api.Path("config"), query(k, more...), &c)
	return c, err
}

// list lists the configurations of a namespace, in the group of -g if that was given.
func (s session) list(ctx context.Context, namespace string) ([]apiv1.ConfigSummary, error) {
	all, err := api.List[apiv1.ConfigSummary](ctx, s.API, api.Path("configs"), api.Query("namespace", namespace, "group", s.group))
	if err == nil && len(all) == 0 {
		err = s.checkOpen(ctx, namespace)
	}
	return all, err
}

// history holds the newest version first. A key without any is not found.
func (s session) history(ctx context.Context, k apiv1.ConfigKey) ([]apiv1.ConfigVersion, error) {
	versions, err := api.List[apiv1.ConfigVersion](ctx, s.API, api.Path("config", "history"), query(k))
	if err == nil && len(versions) == 0 {
		err = cli.Exitf(cli.ExitNotFound, "configuration %s does not exist", k)
	}
	return versions, err
}

func change(action string, k apiv1.ConfigKey) apiv1.ConfigChange {
	return apiv1.ConfigChange{Action: action, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID}
}

// given is false for a command without that boolean flag.
func (s session) given(flag string) bool {
	on, _ := s.Cmd.Flags().GetBool(flag)
	return on
}

// exclusive refuses two flags together. Cobra's own check would not exit as for a bad command line.
func exclusive(a, b string) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed(a) && cmd.Flags().Changed(b) {
			return cli.Usagef("--%s and --%s do not go together", a, b)
		}
		return nil
	}
}
