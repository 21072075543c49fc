package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

type instances struct{ *API }

func (h instances) endpoints() []rest.Endpoint {
	read, write := request.Shared, request.UserWrite
	return rest.Tagged("instances",
		rest.JSON(rest.Get("/instances", "listInstances", "List instances", read), h.list),
		rest.JSON(rest.Get("/instance", "getInstance", "Get an instance", read), h.get),
		rest.JSON(rest.Put("/instance", "registerInstance", "Register or replace an instance", write), h.register),
		rest.JSON(rest.Delete("/instance", "deregisterInstance", "Deregister an instance", write), h.deregister),
		rest.JSON(rest.Post("/instance/disable", "disableInstance", "For a stop hook: disable an instance and wait until nobody can call it, or fail with 404 or 409", write), h.disable),
		rest.JSON(rest.Post("/instance/beat", "beat", "Renew the lease of an instance", write), h.beat),
		rest.Array(rest.Get("/sd", "listTargets", "List instances for Prometheus' http_sd", read), h.targets),
	)
}

type instanceQuery struct {
	InstanceFilter
	rest.Paging
	Borrowed bool `query:"borrowed" doc:"List the instances that the services fall back to, instead of their own."`
}

func (h instances) list(c *rest.Call, q *instanceQuery) (apiv1.Page[apiv1.Instance], error) {
	q.byName = true
	if q.Borrowed {
		return h.listBorrowed(c, q)
	}
	page, err := h.page(c, q)
	if err != nil {
		return apiv1.Page[apiv1.Instance]{}, err
	}
	h.noteBridge(c, page.Items)
	return apiv1.Page[apiv1.Instance]{Items: h.describe(c, page.Items...), Total: page.Total, Next: page.Next}, nil
}

// page seeks to the cursor, unless it takes a look at each instance to count those that match.
func (h instances) page(c *rest.Call, q *instanceQuery) (apiv1.Page[placed], error) {
	if q.narrowsInstances() {
		key := func(b []byte, p placed) []byte { return appendInstanceKey(b, p.In(p.service)) }
		return rest.Paginate(q.Paging, h.instancesIn(c, &q.InstanceFilter), key, func(p placed) placed { return p })
	}
	prefix := func(b []byte, s *registry.Service) []byte { return appendServiceKey(b, s.Key) }
	address := func(b []byte, in *registry.Instance) []byte { return appendAddress(b, in.Address) }
	place := func(s *registry.Service, in *registry.Instance) placed { return placed{s.Key, in} }
	return rest.PaginateGroups(q.Paging, h.servicesIn(c, q.Scope), prefix, (*registry.Service).Instances, address, place)
}

func (h instances) get(c *rest.Call, ref *rest.InstanceRef) (apiv1.Instance, error) {
	ref.IP = h.instanceIP(ref.Key())
	in := h.State.Instance(ref.Key())
	if in == nil {
		return apiv1.Instance{}, notFound("instance", ref.Key())
	}
	c.SetETag(in.Revision())
	return h.describe(c, placed{ref.ServiceKey(), in})[0], nil
}

// InstanceChange is the input of a conditional change to an instance or its override.
type InstanceChange struct {
	rest.InstanceRef
	rest.Conditional
}

type putInstance struct {
	InstanceChange
	Body *apiv1.InstanceSpec
}

func (h instances) register(c *rest.Call, in *putInstance) (apiv1.Result, error) {
	spec := specOf(in.Key().Address(), valueOr(in.Body, apiv1.InstanceSpec{}))
	unusable, err := form.CheckSpec(c.Request, in.ServiceKey(), spec)
	if err != nil {
		return apiv1.Result{}, err
	}
	if unusable = h.newValues(in.Key(), spec.Metadata, unusable); len(unusable) > 0 { // the Nacos routes must fall back to defaults here
		return apiv1.Result{}, registry.Invalid("metadata", unusable[0], "is not a usable number of milliseconds")
	}
	return in.Commit(c, command.Register{Service: in.ServiceKey(), Spec: spec})
}

func specOf(a registry.Address, body apiv1.InstanceSpec) registry.Spec {
	return registry.Spec{
		Address: a, Ephemeral: valueOr(body.Ephemeral, true), Enabled: valueOr(body.Enabled, true),
		Healthy: valueOr(body.Healthy, true), Weight: valueOr(body.Weight, 1), App: body.App,
		Metadata: metadataOf(body.Metadata),
	}
}

// newValues drops the keys whose values the instance has already, as a Nacos route stored them.
func (h instances) newValues(key registry.InstanceKey, m registry.Metadata, keys []string) []string {
	old := h.State.Instance(key).Registered()
	return slices.DeleteFunc(keys, func(name string) bool {
		value, _ := m.Get(name)
		return old != nil && slices.Contains(old.Metadata, registry.Pair{Key: name, Value: value})
	})
}

func (h instances) deregister(c *rest.Call, in *InstanceChange) (apiv1.Result, error) {
	if err := respell(c, &in.InstanceRef, h.instanceIP); err != nil {
		return apiv1.Result{}, err
	}
	if err := unlessBorrowed(c, in.Key()); err != nil {
		return apiv1.Result{}, err
	}
	return in.Commit(c, command.Deregister{Key: in.Key(), Kind: registry.AnyKind})
}

func (h instances) beat(c *rest.Call, in *rest.InstanceRef) (apiv1.Beat, error) {
	reply, err := h.Beat(c, liveness.Beat{Key: in.Key()})
	if err == nil && !reply.Known {
		err = rest.Errorf(apiv1.CodeNotFound, "instance %s does not exist: register it again", in.Key())
	}
	return apiv1.Beat{Interval: apiv1.Millis(int64(reply.Interval))}, err
}
