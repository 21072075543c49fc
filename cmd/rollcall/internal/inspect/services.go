package inspect

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/spell"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func newServices() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "services",
		GroupID: cli.GroupInspect,
		Short:   "List services with their instance counts",
		Example: `  rollcall services
  rollcall services -A --health unhealthy
  rollcall services --ip 10.0.0.7 -o json`,
	})
	f := cmd.Flags()
	search := f.StringP("search", "q", "", "only services that match this `text`")
	health := f.String("health", "", "only services in this `state`: healthy, unhealthy, empty, or down as rollcall problems lists them")
	f.String("sort", "", "the highest of this `figure` first: instances, changed or dependents")
	f.String("ip", "", "only services with an instance at this `address`")
	f.StringArrayP("metadata", "m", nil, "only services with this `KEY=VALUE`; repeatable")
	cli.CompleteFlag(cmd, "health", cli.Words("healthy", "unhealthy", "empty", apiv1.ProblemDown))
	cli.CompleteFlag(cmd, "sort", cli.Words("instances", "changed", "dependents"))
	cmd.AddCommand(newServiceSet(), newServiceDelete())
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		filter := api.Query("namespace", key.Namespace, "group", key.Group, "q", *search)
		if *health == apiv1.ProblemDown && (*search != "" || f.Changed("ip") || f.Changed("metadata") || f.Changed("sort")) {
			return cli.Usagef("--health down takes no other filter than -n, -A and -g: such a service may have no instances")
		} else if *health == apiv1.ProblemDown {
			return listProblems(ctx, s, key.ServiceKey, apiv1.ProblemDown)
		}
		var found apiv1.Services
		all, err := api.Pages(ctx, s.API, api.Path("services"), withFlags(s, filter, "health", "ip", "metadata", "sort"), &found, &found.Page)
		if err != nil {
			return err
		}
		defer noteDoubts(s, found.Doubts)
		if found.Suggestion != "" {
			defer s.Note("Did you mean %s?", found.Suggestion)
		}
		return Within(key.ServiceKey, cli.Listing[apiv1.Service]{
			Header: []any{"INSTANCES", "HEALTHY", "UNHEALTHY", "DISABLED", "THRESHOLD", "CHANGED"},
			Row: func(v apiv1.Service) []any {
				if api.OnlyBorrows(v) { // zeros would look like an outage
					return []any{nil, nil, nil, nil, nil, output.Age(v.ChangedAt)}
				}
				return []any{v.Instances, v.Healthy, v.Unhealthy, v.Disabled, v.ProtectThreshold,
					output.Age(v.ChangedAt)}
			},
			Empty: "No services found",
		}, func(v apiv1.Service) apiv1.ServiceKey { return v.ServiceKey }).
			WithOptional(borrowedHeader, all, func(v apiv1.Service) string { return sourceOf(v.Borrowed) }).Print(s, all)
	})
}

// recentEvents is how many events the description of a service shows.
const recentEvents = 10

// description is the result of `rollcall service`.
type description struct {
	Service   apiv1.Service    `json:"service"`
	Instances []apiv1.Instance `json:"instances"`
	Events    []apiv1.Event    `json:"events"`
	// MoreEvents says that there are older events.
	MoreEvents bool `json:"moreEvents,omitempty"`
	// Graph is nil if the node cannot tell.
	Graph *apiv1.Graph `json:"graph,omitempty"`

	veil *veil
}

func newService() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "service SERVICE",
		GroupID: cli.GroupInspect,
		Short:   "Show a service with its instances, dependencies and recent events",
		Example: "  rollcall service orders\n  rollcall service PAY@@billing -n prod -o yaml\n  rollcall service orders --graph dot | dot -Tsvg >orders.svg",
	}
	format := cmd.Flags().String("graph", "", "print only the graph of its dependencies, in this `format`: mermaid or dot")
	veil := newVeil(cmd)
	cli.CompleteFlag(cmd, "graph", cli.Words("mermaid", "dot"))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		draw := graphFormats[*format]
		if draw == nil && cmd.Flags().Changed("graph") {
			return cli.Usagef("--graph %q: must be mermaid or dot", *format)
		}
		d := description{veil: veil}
		query := api.ServiceQuery(key.ServiceKey)
		graphErr := s.API.Get(ctx, api.Path("graph"), query, &d.Graph)
		if graphErr == nil {
			defer noteDoubts(s, d.Graph.Doubts)
		}
		if graphErr == nil && draw != nil {
			if draw(cmd.OutOrStdout(), d.Graph); d.Graph.Beyond > 0 {
				s.Note("The graph leaves out %s further upstream; without --graph all are listed.", output.Count(d.Graph.Beyond, "application"))
			}
			return nil
		}
		switch err := s.API.Get(ctx, api.Path("service"), query, &d.Service); {
		case api.IsNotFound(err):
			if graphErr == nil && s.Format == output.Table { // consumers still wait for it
				s.Print(nil, func(t *output.Text) {
					renderProblem(t, d.Graph)
					renderDependencies(t, d.Graph)
				})
			}
			return NotFound(ctx, s, key)
		case err != nil:
			return err
		case draw != nil:
			return graphErr
		case graphErr != nil:
			defer s.Note("Its dependencies are left out: %v", graphErr)
		}
		return d.complete(ctx, s, query)
	})
}

// complete adds the instances and events, and prints the description.
func (d description) complete(ctx context.Context, s *cli.Session, query url.Values) (err error) {
	if d.Instances, err = listWithBorrowed(ctx, s, d.Service.ServiceKey, query); err != nil {
		return err
	}
	recent, err := readTimeline(ctx, s, query, recentEvents)
	if err != nil {
		return err
	}
	if d.Events, d.MoreEvents = recent.Items, recent.Next != ""; d.MoreEvents && s.Format == output.Table {
		defer s.Note("These are its newest %d events; rollcall events %s has more.", recentEvents, spell.Service(d.Service.ServiceKey))
	}
	defer d.veil.note(s)
	return s.Print(d, d.render)
}

func renderProblem(t *output.Text, g *apiv1.Graph) {
	if g != nil && g.Problem != "" {
		t.Row("Problem:", g.Problem+"; rollcall problems has the cause")
	}
}

func (d description) render(t *output.Text) {
	v := d.Service
	t.Row("Service:", v.Service)
	t.Row("Group:", v.Group)
	t.Row("Namespace:", v.Namespace)
	counted := "Instances:"
	if v.Borrowed != nil {
		t.Row("Falls back to:", sourceOf(v.Borrowed))
		counted = "Own instances:"
	}
	t.Row(counted, fmt.Sprintf("%d healthy, %d unhealthy, %d disabled", v.Healthy, v.Unhealthy, v.Disabled))
	if v.MinInstances != nil {
		t.Row("Minimum:", output.Count(*v.MinInstances, "available instance"))
	}
	renderProblem(t, d.Graph)
	t.Row("Protect threshold:", v.ProtectThreshold)
	t.Row("Metadata:", d.veil.over(v.Metadata))
	t.Row("Selector:", v.Selector)
	for _, c := range v.Clusters {
		t.Row("Cluster:", fmt.Sprintf("%s (probe of persistent instances: %s)", c.Name, c.Checker.Type))
	}
	if len(d.Instances) > 0 {
		t.Line("")
		instanceListing(v.ServiceKey, d.Instances, false, d.veil).Render(t, d.Instances)
	}
	if d.Graph != nil {
		renderDependencies(t, d.Graph)
	}
	if len(d.Events) > 0 {
		t.Line("")
		eventListing(v.ServiceKey).Render(t, d.Events)
	}
}

func newServiceSet() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:     "set SERVICE",
		Short:   "Create a service or change its settings",
		Example: "  rollcall services set orders --threshold 0.5 -m team=checkout\n  rollcall services set orders --min-instances 3",
	})
	f := cmd.Flags()
	threshold := f.Float64("threshold", 0,
		"healthy `share`, 0 to 1, at or below which lists include unhealthy instances")
	edits := f.StringArrayP("metadata", "m", nil, "`KEY=VALUE` sets a key, KEY- removes it; repeatable")
	minimum := f.String("min-instances", "", "with fewer available instances than this `number` it is a problem; 0: it may be empty; none unsets")
	return ScopedWrite(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		s.NoteNearMiss(ctx, key.ServiceKey)
		var writes []api.Request
		if f.Changed("min-instances") {
			n, err := api.ParseMinimum(*minimum, registry.MaxInstances)
			if err != nil {
				return cli.Usagef("--min-instances %w", err)
			}
			writes = append(writes, api.SetMinimum(key.ServiceKey, n))
			if !f.Changed("threshold") && !f.Changed("metadata") { // a write of the settings would turn protection on
				return setService(ctx, s, key.ServiceKey, writes)
			}
		}
		return api.Rereading(func() error {
			var svc apiv1.Service
			query := api.ServiceQuery(key.ServiceKey)
			err := s.API.Get(ctx, api.Path("service"), query, &svc)
			if err != nil && !api.IsNotFound(err) {
				return err
			}
			condition := api.Unchanged(err == nil, svc.Tag)
			if f.Changed("threshold") {
				svc.ProtectThreshold = *threshold
			}
			if svc.Metadata, err = EditMetadata(svc.Metadata, *edits); err != nil {
				return err
			}
			put := api.Request{Method: http.MethodPut, Path: api.Path("service"), Query: query, Body: svc.ServiceSpec, IfTag: condition}
			return setService(ctx, s, key.ServiceKey, append([]api.Request{put}, writes...))
		})
	})
}

// setService reports the writes of the settings and of the minimum as one change.
func setService(ctx context.Context, s *cli.Session, key apiv1.ServiceKey, writes []api.Request) error {
	var all apiv1.Result
	for i, r := range writes {
		result, err := s.Write(ctx, r)
		if err != nil {
			if i > 0 {
				s.Note("The other settings are stored, but not the minimum.")
			}
			return err
		}
		result.Changed = result.Changed || all.Changed
		all = result
	}
	if !all.Changed {
		return s.Done(all, "Set service %s (no change)", spell.Service(key))
	}
	return s.Done(all, "Set service %s", spell.Service(key))
}

func newServiceDelete() *cobra.Command {
	return ScopedWrite(cli.AddReason(&cobra.Command{
		Use:     "delete SERVICE",
		Short:   "Delete a service that has no instances; it then no longer counts as down",
		Example: "  rollcall services delete orders",
	}), func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		r := api.Request{Method: http.MethodDelete, Path: api.Path("service"), Query: api.ServiceQuery(key.ServiceKey)}
		borrowers, _ := borrowersIn(ctx, s, key.ServiceKey) // only for the wording
		if v, borrows := borrowers[key.ServiceKey]; borrows {
			return s.Change(ctx, r, "Deleted the settings of service %s; it still falls back to %s", spell.Service(key.ServiceKey), v.Borrowed.From)
		}
		return s.Change(ctx, r, "Deleted service %s", spell.Service(key.ServiceKey))
	})
}
