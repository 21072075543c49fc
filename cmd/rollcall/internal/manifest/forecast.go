package manifest

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// forecast asks what the changes would do to consumers, in their order. It fails if the cluster would refuse a rule.
func forecast(ctx context.Context, s *cli.Session, changes []change) (*plans.Plan, error) {
	if err := checkFallbacks(ctx, s, changes); err != nil {
		return nil, err
	}
	if err := checkStandingDrains(ctx, s, changes); err != nil {
		return nil, err
	}
	var request apiv1.PlanRequest
	var steps []string
	for _, c := range changes {
		planned, matters := c.planned()
		if matters {
			request.Changes = append(request.Changes, planned)
			steps = append(steps, c.Action+" "+c.Kind+" "+c.Name)
		}
	}
	if len(steps) == 0 {
		return plans.From(s, apiv1.DrainPlan{}, false), nil
	}
	plan, err := plans.Ask(ctx, s, request, false)
	if err != nil {
		return nil, err
	}
	plan.Steps = steps
	return plan, nil
}

// planned describes the request of a change for a plan. It reports false for a kind that changes no list.
func (c change) planned() (p apiv1.PlannedChange, matters bool) {
	q, body := c.request.Query, c.request.Body // a removal has no body
	p.Remove = c.request.Method == http.MethodDelete
	key := keyIn(q)
	switch c.Kind {
	case "override":
		values, _ := body.(apiv1.OverrideValues)
		p.Override = &apiv1.PlannedOverride{InstanceKey: key, OverrideValues: values}
	case "instance":
		spec, _ := body.(apiv1.InstanceSpec)
		p.Instance = &apiv1.PlannedInstance{InstanceKey: key, InstanceSpec: spec}
	case "minimum":
		minimum, _ := body.(apiv1.ServiceMinimum)
		p.Minimum = &apiv1.PlannedMinimum{ServiceKey: key.ServiceKey, ServiceMinimum: minimum}
	case kindStandingDrain:
		p.StandingDrain = &apiv1.DrainSelector{Namespace: key.Namespace, Group: key.Group, Service: key.Service, Select: q["select"]}
	case kindFallback:
		spec, _ := body.(apiv1.FallbackSpec)
		p.Fallback = &apiv1.PlannedFallback{Namespace: key.Namespace, Group: key.Group, Sources: spec.Sources}
	default:
		return p, false
	}
	return p, true
}

// keyIn has those parts of an instance's key that a query names.
func keyIn(q url.Values) apiv1.InstanceKey {
	port, _ := strconv.ParseUint(q.Get("port"), 10, 16) // it is 0 for a rule or a service
	service := apiv1.ServiceKey{Namespace: q.Get("namespace"), Group: q.Get("group"), Service: q.Get("service")}
	return apiv1.InstanceKey{ServiceKey: service, Cluster: q.Get("cluster"), IP: q.Get("ip"), Port: uint16(port)}
}
