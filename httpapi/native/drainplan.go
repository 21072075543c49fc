package native

import (
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	// maxOthers bounds the instances of a service that a plan lists beside the selected ones.
	maxOthers = 100
	// ownValue in a plan's parameter ends the override of that field.
	ownValue = "own"
)

type planQuery struct {
	Scope
	Cluster string `query:"cluster"`
	IP      string `query:"ip" required:"true" example:"10.0.0.1" doc:"An IP, or IP:PORT."`
	Port    uint16 `query:"port" maximum:"65535"`
	Enabled string `query:"enabled" enum:"false,true,own" doc:"own plans the end of a drain. Without this and weight, the plan is that of a drain."`
	Weight  string `query:"weight" example:"0.1" doc:"A new weight, or own for the client's."`
	Host    bool   `query:"host" doc:"With enabled=own, separate drains stay."`
	Edit    bool   `query:"edit" doc:"The edit ends too."`
}

// traffic is an instance's weight while it serves, and 0 otherwise.
func traffic(in *registry.Instance) float64 {
	if in.Healthy && in.Enabled {
		return in.Weight
	}
	return 0
}

func totalTraffic(instances []*registry.Instance) (sum float64, serving int) {
	for _, in := range instances {
		if t := traffic(in); t > 0 {
			sum, serving = sum+t, serving+1
		}
	}
	return sum, serving
}

func share(in *registry.Instance, total float64) float64 {
	if total == 0 {
		return 0
	}
	return min(traffic(in)/total, 1)
}

func (h drains) plan(c *rest.Call, q *planQuery) (apiv1.DrainPlan, error) {
	after, err := q.effect()
	if err != nil {
		return apiv1.DrainPlan{}, err
	}
	plan, selects := apiv1.DrainPlan{Services: []apiv1.ServicePlan{}, OneLimit: !h.separatesDrains()}, InstanceFilter{AddressFilter: AddressFilter{q.Cluster, q.IP, q.Port}}
	rules, f := h.standingDrains(), h.forecast()
	for _, s := range h.servicesIn(c, q.Scope) {
		if slices.ContainsFunc(s.Instances(), selects.matches) {
			shown := func(in *registry.Instance) *registry.Instance { return rules.Show(s.Key, after(in)) }
			plan.Services = append(plan.Services, f.planService(s, selects.matches, shown))
		}
	}
	err = f.complete(c, &plan)
	return plan, err
}

// effect returns what the change makes of a selected instance.
func (q *planQuery) effect() (func(*registry.Instance) *registry.Instance, error) {
	var weight *float64
	if q.Weight != "" && q.Weight != ownValue {
		w, err := strconv.ParseFloat(q.Weight, 64)
		if err != nil || registry.ValidateWeight(w) != nil {
			return nil, registry.Invalid("weight", q.Weight, "must be a number from 0 to 10000, or "+ownValue)
		}
		weight = &w
	}
	return func(in *registry.Instance) *registry.Instance {
		o := valueOr(in.Override(), registry.Override{})
		if q.Weight != "" {
			o.Weight = weight
		}
		switch {
		case q.Enabled == ownValue && q.Host && (separate(&o) || !o.Drained()), q.Enabled == "" && q.Weight != "":
		case q.Enabled == ownValue:
			o.Enabled = nil
		default:
			o.Enabled = new(q.Enabled == "true")
		}
		if q.Edit {
			return in.With(&o)
		}
		return in.Under(in.Edit(), &o)
	}, nil
}

// planService applies an effect to some instances of a service.
func (f *forecast) planService(s *registry.Service, selects func(*registry.Instance) bool, effect func(*registry.Instance) *registry.Instance) apiv1.ServicePlan {
	before, after := s.Instances(), slices.Clone(s.Instances())
	for i, in := range before {
		if selects(in) {
			after[i] = effect(in)
		}
	}
	f.changed[s.Key] = registry.Assemble(*s, after)
	totalBefore, serving := totalTraffic(before)
	totalAfter, remaining := totalTraffic(after)
	var selected, others []apiv1.InstanceShare
	for i, in := range before {
		row := apiv1.InstanceShare{
			Cluster: in.Cluster, IP: in.IP, Port: in.Port, Selected: selects(in), Before: share(in, totalBefore), After: share(after[i], totalAfter),
		}
		if row.Selected {
			selected = append(selected, row)
		} else if len(others) < maxOthers {
			others = append(others, row)
		}
	}
	return apiv1.ServicePlan{ServiceKey: view.ServiceKey(s.Key), Serving: serving, Remaining: remaining, Instances: append(selected, others...)}
}
