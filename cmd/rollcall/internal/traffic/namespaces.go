package traffic

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newNamespaces() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "namespaces",
		GroupID: cli.GroupChange,
		Short:   "List, create and delete namespaces",
		Example: "  rollcall namespaces\n  rollcall namespaces set prod --name Production",
	})
	cmd.AddCommand(newNamespaceSet(), newNamespaceDelete())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		all, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
		if err != nil {
			return err
		}
		return cli.Listing[apiv1.Namespace]{
			Header: []any{"ID", "NAME", "SERVICES", "INSTANCES", "UNHEALTHY", "CONFIGS", "DESCRIPTION"},
			Name:   func(n apiv1.Namespace) string { return n.ID },
			Row: func(n apiv1.Namespace) []any {
				return []any{n.ID, n.Name, n.Services, n.Instances, n.Unhealthy, n.Configs, n.Description}
			},
			Empty: "You may read no namespace.",
		}.WithOptional("FALLBACK", all, fallbacksOf).WithOptional("MIRROR OF", all, mirrorOf).Print(s, all)
	})
}

func newNamespaceDelete() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:   "delete ID",
		Short: "Delete a namespace that has no services and no configurations",
		Long: `Delete a namespace with its quota. The command first names the drafts, histories, permissions,
API tokens and fallbacks that depend on it, and stops. Once you confirm, they end with it; a token
or a fallback that names other namespaces too keeps those.`,
		Example:           "  rollcall namespaces delete staging",
		ValidArgsFunction: cli.Positional(cli.CompleteNamespaces()),
	})
	cli.AddAllow(cmd, apiv1.StopDependents)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := s.NoteNamespaceNames(ctx, args[0]); err != nil {
			return err
		}
		deletion, err := plans.AskDeletion(ctx, s, args[0])
		if err != nil {
			return err
		}
		if len(deletion.Stops) > 0 { // a namespace in use has none, and the node's refusal says what uses it
			if err := deletion.Check(deletion.Dependents); err != nil {
				return err
			}
		}
		if err := plans.PassDeletions(s, deletion.Stops); err != nil {
			return err
		}
		return s.Change(ctx, deletion.Request(s), "Deleted namespace %s", args[0])
	})
}

func fallbacksOf(n apiv1.Namespace) string {
	rules := make([]string, len(n.Fallbacks))
	for i, f := range n.Fallbacks {
		rules[i] = fmt.Sprintf("%s (%d using it)", strings.Join(f.Sources, ","), f.Borrowing)
		if f.Group != "" {
			rules[i] = "group " + f.Group + ": " + rules[i]
		}
	}
	return strings.Join(rules, "; ")
}

// fallbackFlags have no meaning without --fallback.
var fallbackFlags = []string{"group", "dry-run", plans.GuardFlag, "wait", "wait-timeout", "ignore"}

func newNamespaceSet() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "set ID",
		Aliases: []string{"create"},
		Short:   "Create a namespace, or change its name, description or fallback",
		Long: `Create a namespace or change it; what you do not name stays. As create, the command
refuses to change a namespace that exists.

With --fallback, the consumers of a service that has no available instance here get those of the
first source that has some. A source is NAMESPACE or, with --group, also NAMESPACE/GROUP. This
discloses the source's addresses and sends traffic there, so the command shows its plan and asks.

With --keep-for, a mirror of another cluster is not emptied after the link's ttl. Use it while that
cluster is down but its providers run. It cannot bring back a mirror that has been emptied.`,
		Example: `  rollcall namespaces set prod --name Production --description "Customer traffic"
  rollcall namespaces set dev-feature --fallback dev,shared
  rollcall namespaces set public -g GATEWAY --fallback public/SHOP --dry-run
  rollcall namespaces set dev-feature --fallback none --wait
  rollcall namespaces set west --keep-for 4h --reason "west has no majority"`,
		ValidArgsFunction: cli.Positional(cli.CompleteNamespaces()),
	})
	f := cmd.Flags()
	f.String("name", "", "display `name`; default: the id")
	f.String("description", "", "free `text`")
	f.StringArray("fallback", nil, "fall back to these `sources`, in this order: with commas or repeated; none removes the fallback")
	group := f.StringP("group", "g", "", "the fallback is for the group with this `name`, in place of the namespace's")
	f.Duration(keepFlag, 0, "keep this mirror's instances for so long, even if its source cannot be read: 1m to 7d; 0 ends that")
	f.Bool("dry-run", false, "change nothing; show what --fallback would do")
	cli.CompleteFlag(cmd, "fallback", cli.CompleteNamespaces())
	cli.AddYes(cmd)
	plans.AddGuard(cmd)
	cli.AddAllow(cmd, apiv1.StopNamespaceName)
	addWait(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if f.Changed(keepFlag) {
			return keepMirror(ctx, s, args[0])
		}
		if f.Changed("fallback") {
			return awaiting(setFallback)(ctx, s, apiv1.InstanceKey{ServiceKey: apiv1.ServiceKey{Namespace: args[0], Group: *group}})
		}
		for _, name := range fallbackFlags {
			if f.Changed(name) {
				return cli.Usagef("--%s needs --fallback", name)
			}
		}
		return api.Rereading(func() error {
			n, err := findNamespace(ctx, s, args[0])
			if err != nil {
				return err
			}
			if err := unlessTaken(s, n, false); err != nil {
				return err
			}
			return s.Change(ctx, namespaceWrite(s, n), "Set namespace %s", n.ID)
		})
	})
}

// unlessTaken keeps create from changing a namespace that somebody has created. A repeat changes nothing, and passes.
func unlessTaken(s *cli.Session, n apiv1.Namespace, replacesFallback bool) error {
	renames := n.Manual && editedSpec(s, n) != n.NamespaceSpec
	differs := renames || replacesFallback
	if s.Cmd.CalledAs() != "create" || !differs {
		return nil
	}
	return fmt.Errorf("namespace %s exists already with other settings, under the name %q, so nothing was changed. "+
		"Choose another id, or change it with rollcall namespaces set", n.ID, n.Name)
}

// findNamespace returns only the id for one that does not exist.
func findNamespace(ctx context.Context, s *cli.Session, id string) (apiv1.Namespace, error) {
	all, err := api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	if i := slices.IndexFunc(all, func(n apiv1.Namespace) bool { return n.ID == id }); i >= 0 {
		return all[i], nil
	}
	return apiv1.Namespace{ID: id}, err
}

// editedSpec is that of a namespace with what --name and --description change.
func editedSpec(s *cli.Session, n apiv1.Namespace) apiv1.NamespaceSpec {
	n.Name = cmp.Or(s.Cmd.Flag("name").Value.String(), n.Name)
	if f := s.Cmd.Flag("description"); f.Changed {
		n.Description = f.Value.String()
	}
	return n.NamespaceSpec
}

// namespaceWrite stores the edited namespace, unless it has changed since n was read.
func namespaceWrite(s *cli.Session, n apiv1.Namespace) api.Request {
	return api.Request{Method: http.MethodPut, Path: api.Path("namespace"), Query: api.Query("namespace", n.ID),
		Body: editedSpec(s, n), IfTag: api.Unchanged(n.Manual, n.Tag)}
}
