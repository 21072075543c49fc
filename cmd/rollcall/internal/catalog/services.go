package catalog

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newServices() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "services",
		GroupID: cli.GroupInspect,
		Short:   "List services with their instance counts",
		Example: `  rollcall services
  rollcall services -A --health unhealthy
  rollcall services --ip 10.0.0.7 -o json`,
	}
	f := cmd.Flags()
	search := f.StringP("search", "q", "", "only services that match this `text`")
	f.String("health", "", "only services in this `state`: healthy, unhealthy or empty")
	f.String("ip", "", "only services with an instance at this `address`")
	f.StringArrayP("metadata", "m", nil, "only services with this `KEY=VALUE`; repeatable")
	cli.CompleteFlag(cmd, "health", cli.Words("healthy", "unhealthy", "empty"))
	cmd.AddCommand(newServiceSet(), newServiceDelete())
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		filter := api.Query("namespace", key.Namespace, "group", key.Group, "q", *search)
		return within(key.ServiceKey, cli.Listing[apiv1.Service]{
			Header: []any{"INSTANCES", "HEALTHY", "UNHEALTHY", "DISABLED", "THRESHOLD", "CHANGED"},
			Row: func(v apiv1.Service) []any {
				return []any{v.Instances, v.Healthy, v.Unhealthy, v.Disabled, v.ProtectThreshold,
					output.Age(v.ChangedAt)}
			},
			Empty: "No services found",
		}, func(v apiv1.Service) apiv1.ServiceKey { return v.ServiceKey }).
			Fetch(ctx, s, "services", withFlags(s, filter, "health", "ip", "metadata"))
	})
}

// recentEvents is how many events the description of a service shows.
const recentEvents = 10

// description is the result of `rollcall service`.
type description struct {
	Service   apiv1.Service    `json:"service"`
	Instances []apiv1.Instance `json:"instances"`
	Events    []apiv1.Event    `json:"events"`
}

func newService() *cobra.Command {
	return scoped(&cobra.Command{
		Use:     "service SERVICE",
		GroupID: cli.GroupInspect,
		Short:   "Show a service with its settings, instances and recent events",
		Example: "  rollcall service orders\n  rollcall service PAY@@billing -n prod -o yaml",
	}, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		var d description
		query := api.ServiceQuery(key.ServiceKey)
		err := s.API.Get(ctx, api.Path("service"), query, &d.Service)
		if api.IsNotFound(err) {
			return notFound(ctx, s, key)
		} else if err != nil {
			return err
		}
		if d.Instances, err = listInstances(ctx, s, query); err != nil {
			return err
		}
		if d.Events, err = readEvents(ctx, s, query, recentEvents); err != nil {
			return err
		}
		return s.Print(d, d.render)
	})
}

func (d description) render(t *output.Text) {
	v := d.Service
	t.Row("Service:", v.Service)
	t.Row("Group:", v.Group)
	t.Row("Namespace:", v.Namespace)
	t.Row("Instances:", fmt.Sprintf("%d healthy, %d unhealthy, %d disabled", v.Healthy, v.Unhealthy, v.Disabled))
	t.Row("Protect threshold:", v.ProtectThreshold)
	t.Row("Metadata:", v.Metadata)
	t.Row("Selector:", v.Selector)
	for _, c := range v.Clusters {
		t.Row("Cluster:", fmt.Sprintf("%s (probe of persistent instances: %s)", c.Name, c.Checker.Type))
	}
	if len(d.Instances) > 0 {
		t.Line("")
		instanceListing(v.ServiceKey, false).Render(t, d.Instances)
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
		Example: "  rollcall services set orders --threshold 0.5 -m team=checkout",
	})
	f := cmd.Flags()
	threshold := f.Float64("threshold", 0,
		"healthy `share`, 0 to 1, at or below which lists include unhealthy instances")
	edits := f.StringArrayP("metadata", "m", nil, "`KEY=VALUE` sets a key, KEY- removes it; repeatable")
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		var svc apiv1.Service
		query := api.ServiceQuery(key.ServiceKey)
		err := s.API.Get(ctx, api.Path("service"), query, &svc)
		if err != nil && !api.IsNotFound(err) {
			return err
		}
		if f.Changed("threshold") {
			svc.ProtectThreshold = *threshold
		}
		if svc.Metadata, err = editMetadata(svc.Metadata, *edits); err != nil {
			return err
		}
		// No If-Match: the revision of a busy service changes with every instance.
		put := api.Request{Method: http.MethodPut, Path: api.Path("service"), Query: query, Body: svc.ServiceSpec}
		return s.Change(ctx, put, "Set service %s", serviceName(key.ServiceKey))
	})
}

func newServiceDelete() *cobra.Command {
	return scoped(cli.AddReason(&cobra.Command{
		Use:     "delete SERVICE",
		Short:   "Delete a service that has no instances",
		Example: "  rollcall services delete orders",
	}), func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		r := api.Request{Method: http.MethodDelete, Path: api.Path("service"), Query: api.ServiceQuery(key.ServiceKey)}
		return s.Change(ctx, r, "Deleted service %s", serviceName(key.ServiceKey))
	})
}
