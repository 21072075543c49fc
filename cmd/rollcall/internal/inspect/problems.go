package inspect

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newProblems() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "problems [SERVICE]",
		GroupID: cli.GroupInspect,
		Short:   "List the services that are down or have other problems; exits 7 if there are any",
		Long: `List the services that are down, misdirected, degraded or behind, with the applications that
wait for them, those that would not fail over to a linked site, and the mirrors that are not live.
It also lists empty-cluster protection, and listeners that give a namespace's name as an id.
Clients that were lately refused are listed too, but do not change the exit code.
It covers all namespaces unless -n is given. The exit code is 7 if there
is a problem, and 1 if there is none but some cannot be seen, as when a member does not respond.`,
		Example: "  rollcall problems\n  rollcall problems -n prod --kind down\n  rollcall problems --weak-spots",
	})
	f := cmd.Flags()
	f.String("kind", "", "only this `kind`: down, misdirected, degraded, behind, no_failover, mirror, protection, refused or namespace_name; or a kind of weak spot")
	weak := f.Bool("weak-spots", false, "list instead single instances, services on one host or in one zone, and old SDKs; exits 0")
	cli.CompleteFlag(cmd, "kind", cli.Words(append(apiv1.ProblemKinds(), apiv1.ProblemMirror, apiv1.ProblemProtection, apiv1.MistakeRefused, apiv1.MistakeNamespace)...))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if !f.Changed("namespace") { // a context's namespace must not hide an outage
			key.Namespace = ""
		}
		if *weak && (key.Service != "" || key.Group != "") {
			return cli.Usagef("--weak-spots reports on whole namespaces: leave out the service and the group")
		} else if *weak {
			return printWeakSpots(ctx, s, key.Namespace)
		}
		found, err := readProblems(ctx, s, withFlags(s, api.ServiceQuery(key.ServiceKey), "kind"))
		if err != nil {
			return err
		}
		total := countProblems(found)
		if total == 0 && len(found.Incomplete) == 0 && key.Service != "" {
			err = mustBeKnown(ctx, s, key)
		}
		if err == nil || len(mistakesOf(found).Items) > 0 { // a refusal may be why the service is unknown
			err = cmp.Or(printProblems(s, key.Namespace, found, found), err)
		}
		switch {
		case err != nil:
			return err
		case total > 0:
			return cli.Exitf(cli.ExitDiffers, "%s", output.Count(total, "problem"))
		case len(found.Incomplete) > 0:
			return cli.Exitf(cli.ExitFailure, "no problem is known, but there may be some that cannot be seen")
		}
		return nil
	})
}

// mustBeKnown fails for a name without instances, subscribers or a minimum, since "no problems" would mislead after a typing error.
func mustBeKnown(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	for _, list := range []string{"instances", "subscribers"} {
		var page apiv1.Page[struct{}]
		query := api.ServiceQuery(key.ServiceKey)
		query.Set("limit", "1")
		if err := s.API.Get(ctx, api.Path(list), query, &page); err != nil || page.Total > 0 {
			return err
		}
	}
	named, err := api.List[apiv1.Service](ctx, s.API, api.Path("services"), api.ServiceQuery(key.ServiceKey))
	if err != nil || slices.ContainsFunc(named, func(v apiv1.Service) bool { return v.MinInstances != nil || v.Borrowed != nil }) {
		return err
	}
	if key.Namespace != "" {
		return NotFound(ctx, s, key)
	}
	var similar apiv1.Services
	_ = s.API.Get(ctx, api.Path("services"), api.Query("q", key.Service, "limit", "1"), &similar) // only for the advice
	if len(similar.Items) > 0 {
		similar.Suggestion = spell.Service(similar.Items[0].ServiceKey)
	}
	return cli.Exitf(cli.ExitNotFound, "%s", output.Escape(fmt.Sprintf("%s has no instances and no subscribers in any namespace.%s",
		spell.Service(key.ServiceKey), suggestion(similar.Suggestion))))
}

func readProblems(ctx context.Context, s *cli.Session, query url.Values) (found apiv1.Problems, err error) {
	found.Items, err = api.Pages(ctx, s.API, api.Path("problems"), query, &found, &found.Page)
	return found, err
}

// listProblems prints those of one kind for a filter of another command, whose JSON is an array.
func listProblems(ctx context.Context, s *cli.Session, scope apiv1.ServiceKey, kind string) error {
	query := api.ServiceQuery(scope)
	query.Set("kind", kind)
	found, err := readProblems(ctx, s, query)
	if err != nil {
		return err
	}
	return printProblems(s, scope.Namespace, found, found.Items)
}

// printProblems prints a table, or else value.
func printProblems(s *cli.Session, namespace string, found apiv1.Problems, value any) error {
	defer noteDoubts(s, found.Doubts)
	defer noteMistakeDoubts(s, found)
	defer noteExpiries(s, found.Mirrors)
	mistakes := mistakesOf(found).Items
	hasRows := len(found.Items)+len(found.Mirrors) > 0 || found.Protection != ""
	if !hasRows && len(mistakes) == 0 && s.Format == output.Table {
		s.Note("No problems found%s.", InNamespace(namespace))
		return nil
	}
	return s.Print(value, func(t *output.Text) {
		if !hasRows {
			renderMistakes(t, mistakes)
			return
		}
		t.Row("PROBLEM", "NAMESPACE", "SERVICE", "FOR", "APPLICATIONS", "CAUSE")
		if found.Protection != "" {
			t.Row(apiv1.ProblemProtection, "", "", "", "", found.Protection.Summary())
		}
		for _, m := range found.Mirrors {
			t.Row(apiv1.ProblemMirror, m.Namespace, "", output.Age(m.Contact), "", mirrorCause(m))
		}
		for _, p := range found.Items {
			t.Name(spell.ServiceIn(namespace, p.ServiceKey))
		}
		rows := apiv1.ByCause(found.Items)
		if kind, _ := s.Cmd.Flags().GetString("kind"); kind == apiv1.ProblemNoFailover {
			rows = slices.Collect(slices.Chunk(found.Items, 1))
		}
		for _, alike := range rows {
			p, services := joined(alike)
			t.Row(p.Kind, p.Namespace, services, output.Age(p.Since), waiting(p), p.Summary)
		}
		if len(mistakes) > 0 {
			t.Line("")
			renderMistakes(t, mistakes)
		}
	})
}

// joined makes one row of problems that have the same cause.
func joined(alike []apiv1.Problem) (all apiv1.Problem, services string) {
	all = alike[0]
	all.Applications = nil
	var names []string
	for _, p := range alike {
		names = append(names, spell.Service(p.ServiceKey))
		for _, a := range p.Applications {
			if !slices.ContainsFunc(all.Applications, func(known apiv1.ApplicationRef) bool { return known.Name == a.Name }) {
				all.Applications = append(all.Applications, a)
			}
		}
	}
	return all, cli.SomeOf(names, len(names), ", ")
}

func noteExpiries(s *cli.Session, mirrors []apiv1.Mirror) {
	for _, m := range mirrors {
		if advice := s.KeepAdvice(m); advice != "" {
			s.Note("The %s", advice)
		}
	}
}

func mirrorCause(m apiv1.Mirror) string {
	text := fmt.Sprintf("%s, on link %s", m.Condition(), m.Link)
	if m.Problem != "" {
		text += ": " + m.Problem
	}
	return text
}

// InNamespace is " in namespace ID", or empty for all namespaces.
func InNamespace(id string) string {
	if id == "" {
		return ""
	}
	return " in namespace " + id
}

// namedApplications is how many applications a table's cell names.
const namedApplications = 4

func waiting(p apiv1.Problem) string {
	var names []string
	for _, a := range p.Applications[:min(len(p.Applications), namedApplications)] {
		names = append(names, a.Name)
	}
	if more := len(p.Applications) - len(names) + p.MoreApplications; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

func noteDoubts(s *cli.Session, d apiv1.Doubts) {
	for _, why := range d.Incomplete {
		s.Note("This may be incomplete: %s.", why)
	}
}

func printWeakSpots(ctx context.Context, s *cli.Session, namespace string) (err error) {
	var found apiv1.WeakSpots
	query := withFlags(s, api.Query("namespace", namespace), "kind")
	if found.Items, err = api.Pages(ctx, s.API, api.Path("weak-spots"), query, &found, &found.Page); err != nil {
		return err
	}
	defer noteDoubts(s, found.Doubts)
	if len(found.Items) == 0 && s.Format == output.Table {
		s.Note("No weak spots found%s.", InNamespace(namespace))
		return nil
	}
	return s.Print(found, func(t *output.Text) {
		t.Row("KIND", "NAMESPACE", "SERVICE OR APPLICATION", "DEPENDENTS", "DETAIL")
		for _, w := range found.Items {
			name, dependents := w.Application, any(nil)
			if w.Service != "" {
				name, dependents = spell.Service(apiv1.ServiceKey{Group: w.Group, Service: w.Service}), w.Dependents
			}
			t.Row(w.Kind, w.Namespace, name, dependents, cmp.Or(w.Detail, "-"))
			t.Name(spell.NameIn(namespace, w.Namespace, name))
		}
	})
}
