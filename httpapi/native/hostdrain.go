package native

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// drainItemBytes is the memory that one instance of a host takes in the command and in the result.
const drainItemBytes = 2 << 10

type hostDrains struct{ *API }

func (h hostDrains) endpoints() []rest.Endpoint {
	return rest.Tagged("overrides",
		rest.JSON(rest.Put("/host/drain", "drainHost", "Drain all instances at an address, or none of them", request.UserWrite), h.begin),
		rest.JSON(rest.Delete("/host/drain", "endHostDrain", "End a host's drain, also where the instance is absent", request.UserWrite), h.end),
		rest.JSON(rest.Get("/host/drain/wait", "waitForHostDrain", "Wait until nobody can call a host, or all consumers have it back", request.Shared), h.wait),
	)
}

// HostRef selects the instances at an address, as far as the caller may read them.
type HostRef struct {
	Namespace string `query:"namespace" doc:"All by default."`
	Group     string `query:"group" doc:"All by default."`
	Cluster   string `query:"cluster" doc:"All by default."`
	IP        string `query:"ip" required:"true" example:"10.0.0.1" doc:"An IP, or IP:PORT."`
	Port      uint16 `query:"port" maximum:"65535" doc:"All by default."`
}

// filter refuses an empty selector, which would widen the change, and lets this node catch up.
func (r HostRef) filter(c *rest.Call) (*InstanceFilter, error) {
	if err := onceEach(c, "namespace", "group", "cluster", "ip", "port"); err != nil {
		return nil, err
	}
	address := AddressFilter{r.Cluster, r.IP, r.Port}.split()
	return &InstanceFilter{Scope: Scope{Namespace: r.Namespace, Group: r.Group}, AddressFilter: address}, c.Request.CatchUp(c)
}

func (a *API) keysIn(c *rest.Call, f *InstanceFilter) (keys []registry.InstanceKey) {
	for p := range a.instancesIn(c, f) {
		keys = append(keys, p.In(p.service))
	}
	return keys
}

// keysAndDrainsIn adds the drains that have outlived their instances.
func (h hostDrains) keysAndDrainsIn(c *rest.Call, f *InstanceFilter) []registry.InstanceKey {
	keys := h.keysIn(c, f)
	for _, o := range h.overridesIn(c, f.Scope) {
		if o.Drained() && f.hasAddress(o.Key.Address()) {
			keys = append(keys, o.Key)
		}
	}
	slices.SortFunc(keys, registry.InstanceKey.Compare)
	return slices.Compact(keys)
}

type putHostDrain struct {
	HostRef
	Body *apiv1.DrainSpec
}

func (h hostDrains) begin(c *rest.Call, in *putHostDrain) (apiv1.HostDrainResult, error) {
	f, err := in.filter(c)
	if err != nil {
		return apiv1.HostDrainResult{}, err
	}
	drain, err := h.termsFrom(c, in.Body)
	if err != nil {
		return apiv1.HostDrainResult{}, err
	}
	drain.Keys = h.keysIn(c, f)
	return h.commit(c, f, drain)
}

func (h hostDrains) end(c *rest.Call, in *HostRef) (apiv1.HostDrainResult, error) {
	f, err := in.filter(c)
	if err != nil {
		return apiv1.HostDrainResult{}, err
	}
	return h.commit(c, f, command.HostDrain{Keys: h.keysAndDrainsIn(c, f), End: true})
}

func (h hostDrains) commit(c *rest.Call, f *InstanceFilter, drain command.HostDrain) (out apiv1.HostDrainResult, err error) {
	if len(drain.Keys) == 0 {
		return out, rest.Errorf(apiv1.CodeNotFound, "no instance at %s that you may read", f.IP)
	}
	if err := c.Request.Reserve(drainItemBytes * len(drain.Keys)); err != nil {
		return out, err
	}
	readOnly := func(key registry.InstanceKey) bool { return !c.May(auth.Write, auth.Service(key.Service)) }
	writable := slices.DeleteFunc(slices.Clone(drain.Keys), readOnly)
	for _, key := range drain.Keys {
		old := h.Inspector.Override(key)
		next := drain.Step(key, old)
		if len(writable) == 0 || next != old && readOnly(key) {
			return out, rest.Errorf(apiv1.CodeForbidden, "%s may not change %s, so nothing was changed: select less, or ask an administrator", c.Request.Caller.Name, key.Service)
		}
		out.Items = append(out.Items, itemOf(key, old, next, drain.End))
	}
	drain.Keys = writable
	if h.State.FeatureLevel() >= command.LevelHostDrains {
		out.Result, err = c.Commit(drain)
	} else {
		out.Result, err = h.commitEach(c, drain)
	}
	if !drain.End {
		return out, err
	}
	for i := range out.Items {
		item := &out.Items[i]
		item.Disabled = h.whyDisabled(registry.InstanceKey{Service: keyOf(item.ServiceKey), Cluster: item.Cluster, IP: item.IP, Port: item.Port})
	}
	return out, err
}

// commitEach is for a cluster that is being upgraded, whose members do not all know the command.
func (h hostDrains) commitEach(c *rest.Call, drain command.HostDrain) (all apiv1.Result, err error) {
	for _, key := range drain.Keys {
		one, err := drains(h).step(c, key, drain)
		if err != nil && all.Changed {
			return all, rest.Errorf(apiv1.CodeOutcomeUnknown, "only some of the instances were changed, so repeat the request: %v", err)
		}
		if err != nil {
			return all, err
		}
		all = apiv1.Result{Index: one.Index, Changed: all.Changed || one.Changed}
	}
	return all, nil
}

func itemOf(key registry.InstanceKey, old, next *registry.Override, ends bool) apiv1.HostDrainItem {
	item := apiv1.HostDrainItem{InstanceKey: view.InstanceKey(key), Outcome: outcomeOf(old, next, ends), Changed: next != old}
	if next == old && old.Drained() {
		item.Override = new(view.Override(old))
	}
	return item
}

// whyDisabled is "" for an instance that consumers get, and for an absent one.
func (a *API) whyDisabled(key registry.InstanceKey) string {
	in := a.State.Instance(key)
	holding := a.Inspector.StandingDrains().Holding(key.Service, in)
	switch {
	case in == nil, in.Enabled:
		return ""
	case in.Override().Drained():
		return "it has a drain of its own"
	case a.State.IsMirror(key.Service.Namespace) && len(holding) == 0:
		return "it is disabled in the other site"
	case len(holding) > 0:
		return "it is excluded by the standing drain " + holding.Labels()
	}
	return "its registration, a stop hook or an update through the Nacos API has disabled it"
}

type hostWaitQuery struct {
	HostRef
	Ended bool `query:"ended" doc:"Wait until all consumers have the instances back. Otherwise, wait until nobody can call them."`
	apiv1.WaitQuery
}

func (h hostDrains) wait(c *rest.Call, q *hostWaitQuery) (out apiv1.Rollout, err error) {
	w, err := h.waitFrom(c, q.WaitQuery)
	if err != nil {
		return out, err
	}
	f, err := q.filter(c)
	if err != nil {
		return out, err
	}
	host := &waiting.Host{
		Namespace: f.Namespace,
		Address:   registry.Address{Cluster: f.Cluster, IP: f.IP, Port: f.Port},
		Ended:     q.Ended,
		Visible:   f.visible(c),
		Keys:      func() []registry.InstanceKey { return h.keysAndDrainsIn(c, f) },
	}
	return w.Run(host)
}

// termsFrom is a drain without keys.
func (a *API) termsFrom(c *rest.Call, given *apiv1.DrainSpec) (command.HostDrain, error) {
	body := valueOr(given, apiv1.DrainSpec{})
	origin := c.Request.Origin.Clean()
	until, err := endOf(apiv1.OverrideSpec{For: body.For, OverrideValues: apiv1.OverrideValues{Until: body.Until}}, a.Now())
	return command.HostDrain{Reason: cmp.Or(body.Reason, c.Reason()), Author: cmp.Or(origin.User, origin.Addr), Until: until}, err
}
