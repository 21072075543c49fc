package inspect

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// notCalls follows whatever shows dependencies.
const notCalls = "A dependency is a subscription or a recent read of a list, not a call."

func newApps() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "apps [APP]",
		Aliases: []string{"applications"},
		GroupID: cli.GroupInspect,
		Short:   "List applications, or show what one provides, subscribes to and listens to",
		Long: `An application has the name that its clients report. Without one it is named after what its
connection registers, and else after its address. ` + notCalls,
		Example: "  rollcall apps\n  rollcall apps cart -n prod\n  rollcall apps -A --ip 10.0.0.7     # what runs on a host\n  rollcall apps -A -q 'Client:v1.*'  # by SDK",
	})
	f := cmd.Flags()
	f.StringP("namespace", "n", "", "namespace `id`; default: the context's, or public ("+cli.EnvNamespace+")")
	f.BoolP("all-namespaces", "A", false, "list all namespaces")
	search := f.StringP("search", "q", "", "only applications whose name, SDK or address matches this `text`")
	f.String("ip", "", "only applications on the host with this `address`")
	f.String("client", "", "only the application of the gRPC connection with this `id`")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		namespace := namespaceOf(s)
		if err := s.NoteNamespaceNames(ctx, namespace); err != nil {
			return err
		}
		switch {
		case len(args) == 0:
			return listApps(ctx, s, namespace, *search)
		case namespace == "" || f.Changed("search") || f.Changed("ip") || f.Changed("client"):
			return cli.Usagef("-A, --search, --ip and --client are for the list: leave them out, or the application's name")
		}
		var a apiv1.ApplicationDetail
		if err := s.API.Get(ctx, api.Path("application"), api.Query("namespace", namespace, "name", args[0]), &a); err != nil {
			return err
		}
		defer noteDoubts(s, a.Doubts)
		if len(a.Hosts) > apiv1.ListenedHosts {
			defer s.Note("Its configurations were looked up on the first %d of its %d hosts.", apiv1.ListenedHosts, len(a.Hosts))
		}
		return s.Print(a, func(t *output.Text) { renderApp(t, a) })
	})
}

func listApps(ctx context.Context, s *cli.Session, namespace, search string) (err error) {
	var found apiv1.Applications
	query := withFlags(s, api.Query("namespace", namespace, "q", search), "ip", "client")
	if found.Items, err = api.Pages(ctx, s.API, api.Path("applications"), query, &found, &found.Page); err != nil {
		return err
	}
	defer noteDoubts(s, found.Doubts)
	if len(found.Items) == 0 && s.Format == output.Table {
		s.Note("No applications found%s.%s", InNamespace(namespace), suggestion(found.Suggestion))
		return nil
	}
	return s.Print(found, func(t *output.Text) {
		t.Row("NAMESPACE", "APPLICATION", "INSTANCES", "HOSTS", "PROVIDES", "SUBSCRIBES", "PROBLEM", "PROTOCOLS", "SDKS")
		for _, a := range found.Items {
			t.Row(a.Namespace, a.Name, a.Instances, len(a.Hosts), len(a.Provides), len(a.Subscribes), trouble(a), a.Protocols, a.SDKs)
			t.Name(spell.NameIn(namespace, a.Namespace, a.Name))
		}
	})
}

// trouble tells an application's own problem from that of a service which it needs.
func trouble(a apiv1.Application) string {
	own := slices.ContainsFunc(a.Provides, func(use apiv1.ServiceUse) bool { return use.Problem == a.Problem })
	if !own && (a.Problem == apiv1.ProblemDown || a.Problem == apiv1.ProblemDegraded) {
		return "dependency " + a.Problem
	}
	return a.Problem
}

func suggestion(name string) string {
	if name == "" {
		return ""
	}
	return " Did you mean " + name + "?"
}

func renderApp(t *output.Text, a apiv1.ApplicationDetail) {
	t.Name(a.Name)
	t.Row("Application:", a.Name+" (named by its "+a.NamedBy+")")
	t.Row("Namespace:", a.Namespace)
	t.Row("Instances:", a.Instances)
	t.Row("Hosts:", strings.Join(a.Hosts, ", "))
	t.Row("SDKs:", strings.Join(a.SDKs, ", "))
	t.Row("Protocols:", strings.Join(a.Protocols, ", "))
	renderUses(t, "PROVIDES", "INSTANCES", a.Provides)
	renderUses(t, "SUBSCRIBES TO", "CLIENTS", a.Subscribes)
	columns := 4
	if len(a.Missing) == 0 { // EXISTS would say yes in every row
		columns = 3
	}
	if len(a.Listens) > 0 {
		t.Line("")
		t.Row([]any{"LISTENS TO", "GROUP", "NAMESPACE", "EXISTS"}[:columns]...)
	}
	for _, k := range a.Listens {
		t.Row([]any{k.DataID, k.Group, k.Namespace, !slices.Contains(a.Missing, k)}[:columns]...)
	}
}

func renderUses(t *output.Text, title, count string, uses []apiv1.ServiceUse) {
	if len(uses) > 0 {
		t.Line("")
		t.Row(title, count, "AVAILABLE", "PROBLEM")
	}
	for _, use := range uses {
		t.Row(spell.Service(use.ServiceKey), use.Count, use.Serving, use.Problem)
	}
}

// renderDependencies prints a service's graph as tables.
func renderDependencies(t *output.Text, g *apiv1.Graph) {
	if len(g.Dependents) > 0 {
		t.Line("")
		t.Row("NEEDED BY", "CLIENTS", "PROBLEM", "THROUGH")
	}
	for _, d := range g.Dependents {
		through := strings.Join(d.Through, ", ")
		if d.MoreThrough {
			through += " and more"
		}
		t.Row(d.Name, d.Clients, d.Problem, through)
	}
	if renderUses(t, "DEPENDS ON", "CLIENTS", g.Dependencies); len(g.Dependents)+len(g.Dependencies) > 0 {
		t.Line("")
		t.Line(notCalls)
	}
}
