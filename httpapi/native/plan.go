package native

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

type plans struct{ *API }

func (h plans) endpoints() []rest.Endpoint {
	op := rest.Post("/plan", "planChanges", "Say what a list of changes would do to consumers, step by step", request.Shared)
	op.MaxBody = apiv1.MaxPlanBytes
	return rest.Tagged("overrides", rest.JSON(op, h.plan))
}

func (a *API) planState(c *rest.Call) planner.State {
	return planner.State{Catalog: a.State, Override: a.Inspector.Override, Drains: a.Inspector.StandingDrains(), Fallbacks: a.Inspector.Fallbacks(), Reserve: c.Request.Reserve}
}

// forecast is for the routes of one change, whose callers may take a response without services as harmless.
func (a *API) forecast(c *rest.Call, changes []planner.Change) (*planner.Forecast, error) {
	f, err := planner.Run(a.planState(c), changes)
	if errors.Is(err, planner.ErrTooLarge) {
		return nil, rest.Errorf(apiv1.CodeTooLarge, "%v", err)
	}
	return f, err
}

type postPlan struct{ Body apiv1.PlanRequest }

func (h plans) plan(c *rest.Call, in *postPlan) (out apiv1.DrainPlan, err error) {
	changes := make([]planner.Change, len(in.Body.Changes))
	for i, given := range in.Body.Changes {
		changes[i], err = changeFrom(c, given)
		if err != nil {
			refusal := rest.Translate(err)
			refusal.Message = fmt.Sprintf("changes[%d]: %s", i, refusal.Message)
			return out, &refusal
		}
	}
	r := planReport{API: h.API, call: c, detail: in.Body.Detail, named: map[registry.ServiceKey]bool{}}
	also := rest.Map(in.Body.Services, keyOf)
	for _, k := range also {
		r.named[k] = true
	}
	r.Forecast, err = planner.Run(h.planState(c), changes, also...)
	if errors.Is(err, planner.ErrTooLarge) {
		out.Services = []apiv1.ServicePlan{}
		out.Judgement = planner.Unjudged(in.Body.Changes, err.Error())
		return out, nil
	}
	if err != nil {
		return out, err
	}
	if slices.ContainsFunc(in.Body.Changes, func(given apiv1.PlannedChange) bool { return given.StandingDrain != nil }) {
		r.room = maxShares
	}
	r.selects = namedBy(changes)
	return r.build()
}

// namedBy returns the test of whether one of some changes replaces the override of an instance, even by the same.
func namedBy(changes []planner.Change) func(registry.ServiceKey, *registry.Instance) bool {
	named := map[registry.InstanceKey]bool{}
	for _, change := range changes {
		if override, is := change.(planner.Override); is {
			named[override.Key] = true
		}
	}
	return func(k registry.ServiceKey, in *registry.Instance) bool { return named[in.In(k)] }
}

// changeFrom checks a change. The caller needs the permission to read or to change all that it names.
func changeFrom(c *rest.Call, given apiv1.PlannedChange) (planner.Change, error) {
	kinds := []bool{given.Override != nil, given.Instance != nil, given.Minimum != nil, given.StandingDrain != nil, given.Fallback != nil}
	switch {
	case len(slices.DeleteFunc(kinds, func(has bool) bool { return !has })) != 1:
		return nil, rest.Errorf(apiv1.CodeInvalid, "must have exactly one of override, instance, minimum, standingDrain and fallback")
	case given.Override != nil:
		return overrideChange(c, given.Override, given.Remove)
	case given.Instance != nil:
		return instanceChange(c, given.Instance, given.Remove)
	case given.Minimum != nil:
		return minimumChange(c, given.Minimum, given.Remove)
	case given.StandingDrain != nil:
		return drainChange(c, given.StandingDrain, given.Remove)
	}
	return fallbackChange(c, given.Fallback, given.Remove)
}

func plannedService(c *rest.Call, given apiv1.ServiceKey) (registry.ServiceKey, error) {
	key := keyOf(given)
	if err := registry.ValidateServiceKey(key); err != nil {
		return key, err
	}
	if !c.MayRead(key) && !c.May(auth.Write, auth.Service(key)) {
		return key, rest.Errorf(apiv1.CodeForbidden, "%s may not read or change %s: ask an administrator", c.Request.Caller.Name, key)
	}
	return key, nil
}

func plannedInstance(c *rest.Call, given apiv1.InstanceKey) (registry.InstanceKey, error) {
	service, err := plannedService(c, given.ServiceKey)
	key := registry.InstanceKey{Service: service, Cluster: cmp.Or(given.Cluster, registry.DefaultCluster), IP: given.IP, Port: given.Port}
	return key, cmp.Or(err, registry.ValidateCluster(key.Cluster), registry.ValidateStoredIP(key.IP))
}

func overrideChange(c *rest.Call, o *apiv1.PlannedOverride, remove bool) (planner.Change, error) {
	key, err := plannedInstance(c, o.InstanceKey)
	change := planner.Override{Key: key, EndsEdit: o.EndsEdit}
	if remove {
		return change, err
	}
	change.Values = &registry.Override{Key: key, Weight: o.Weight, Enabled: o.Enabled, Metadata: metadataOf(o.Metadata)}
	return change, cmp.Or(err, registry.ValidateOverride(*change.Values))
}

func instanceChange(c *rest.Call, in *apiv1.PlannedInstance, remove bool) (planner.Change, error) {
	key, err := plannedInstance(c, in.InstanceKey)
	if remove {
		return planner.Deregister{Key: key}, err
	}
	spec := specOf(key.Address(), in.InstanceSpec)
	return planner.Register{Service: key.Service, Spec: spec}, cmp.Or(err, registry.ValidateMetadata(spec.Metadata))
}

func minimumChange(c *rest.Call, m *apiv1.PlannedMinimum, remove bool) (planner.Change, error) {
	key, err := plannedService(c, m.ServiceKey)
	if remove {
		return planner.Minimum{Service: key}, err
	}
	return planner.Minimum{Service: key, Instances: m.MinInstances}, err
}

func drainChange(c *rest.Call, d *apiv1.DrainSelector, remove bool) (planner.Change, error) {
	s, err := standing.ParseTyped(standing.Selector{Namespace: d.Namespace, Group: d.Group, Service: d.Service, Terms: d.Select})
	if err != nil {
		return nil, err
	}
	return planner.Drain{Selector: s, End: remove}, mayCover(c, &s, auth.Read, auth.Write)
}

func fallbackChange(c *rest.Call, f *apiv1.PlannedFallback, remove bool) (planner.Change, error) {
	sources := f.Sources
	switch {
	case !c.Admin():
		return nil, rest.Errorf(apiv1.CodeForbidden, "%s may not plan a fallback: ask an administrator", c.Request.Caller.Name)
	case remove:
		sources = nil
	case len(sources) == 0:
		return nil, registry.Invalid("sources", "", "must name at least one; remove plans the fallback's removal")
	}
	rule, err := fallback.Parse(fallback.Scope{Namespace: f.Namespace, Group: f.Group}, sources)
	return planner.Fallback{Rule: rule}, err
}
