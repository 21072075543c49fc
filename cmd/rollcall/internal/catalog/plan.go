package catalog

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// ownValue in a plan's parameter stands for the client's value.
const ownValue = "own"

// planQuery asks for the plan of the edit of the instances that a key selects.
func (e *edit) planQuery(key apiv1.InstanceKey) url.Values {
	query := api.InstanceQuery(key)
	if e.enabled != nil {
		query.Set("enabled", strconv.FormatBool(*e.enabled))
	}
	if e.weight != nil {
		query.Set("weight", strconv.FormatFloat(*e.weight, 'g', -1, 64))
	}
	return query
}

func fetchPlan(ctx context.Context, s *cli.Session, query url.Values) (plan apiv1.DrainPlan, err error) {
	err = s.API.Get(ctx, api.Path("drain", "plan"), query, &plan)
	return plan, err
}

// printPlan does what --dry-run asks for.
func printPlan(ctx context.Context, s *cli.Session, query url.Values) error {
	plan, err := fetchPlan(ctx, s, query)
	switch {
	case api.IsNotFound(err):
		return cli.Exitf(cli.ExitFailure, "%s cannot plan a change: upgrade it", s.API.Host())
	case err != nil:
		return err
	}
	defer s.Note("Nothing was changed.")
	defer noteIncomplete(s, plan.Incomplete)
	return s.Print(plan, func(t *output.Text) { renderPlan(t, plan) })
}

func renderPlan(t *output.Text, plan apiv1.DrainPlan) {
	t.Row("NAMESPACE", "SERVICE", "SERVING", "REMAINING", "CONSUMERS")
	for _, p := range plan.Services {
		t.Row(p.Namespace, serviceName(p.ServiceKey), p.Serving, p.Remaining, p.Consumers)
	}
	t.Line("")
	t.Row("NAMESPACE", "SERVICE", "ADDRESS", "CLUSTER", "SELECTED", "SHARE", "AFTERWARDS")
	for _, p := range plan.Services {
		for _, in := range p.Instances {
			t.Row(p.Namespace, serviceName(p.ServiceKey), address(in.IP, in.Port), in.Cluster, in.Selected, percent(in.Before), percent(in.After))
		}
	}
	for _, p := range plan.Services {
		if p.Serving > 0 && p.Remaining == 0 {
			t.Line("%s", downWarning(p.ServiceKey, plan))
		}
	}
	renderLines(t, switchLines(plan.ListSwitches, mostNamed))
}

// percent shows a share above 0 as that, however small.
func percent(share float64) string {
	if share > 0 && share < 0.0005 {
		return "<0.1%"
	}
	return strconv.FormatFloat(share*100, 'f', 1, 64) + "%"
}

// downWarning is for a service that loses its last serving instance.
func downWarning(k apiv1.ServiceKey, plan apiv1.DrainPlan) string {
	if source := failoverOf(k, plan); source != "" {
		return fmt.Sprintf("This starts a failover of %s in namespace %s to %s.", serviceName(k), k.Namespace, source)
	}
	return fmt.Sprintf("%s in namespace %s will have no serving instance%s.", serviceName(k), k.Namespace, forConsumers(k, plan))
}

// failoverOf is the source that a service has after the plan, or "".
func failoverOf(k apiv1.ServiceKey, plan apiv1.DrainPlan) string {
	if i := slices.IndexFunc(plan.Services, func(p apiv1.ServicePlan) bool { return p.ServiceKey == k }); i >= 0 {
		return api.SourceText(plan.Services[i].FallsBackTo, plan.Services[i].Stale)
	}
	return ""
}

// forConsumers is empty if the plan knows of none.
func forConsumers(k apiv1.ServiceKey, plan apiv1.DrainPlan) string {
	for _, p := range plan.Services {
		if p.ServiceKey == k && p.Consumers > 0 {
			return ", and has " + output.Count(p.Consumers, "consumer")
		}
	}
	return ""
}

// planForWarnings is the plan of the edit. A release without plans has one time limit for an override, and names no consumers.
func (e *edit) planForWarnings(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) (apiv1.DrainPlan, error) {
	plan, err := fetchPlan(ctx, s, e.planQuery(key))
	if api.IsNotFound(err) {
		return apiv1.DrainPlan{OneLimit: true}, nil
	}
	return plan, err
}

func noteIncomplete(s *cli.Session, causes []string) {
	for _, why := range causes {
		s.Note("Consumers may be missing: %s.", why)
	}
}
