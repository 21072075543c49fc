package v3

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Instances answer the instance routes of the client API and of the admin API.
type Instances struct {
	V2 *v2.Instances
	// CatchUp waits until this node has applied what was acknowledged anywhere before.
	CatchUp func(context.Context) error
}

// Routes are the routes of instances.
func (h *Instances) Routes() []request.Route {
	const client, admin = clientPath + "/instance", adminPath + "/instance"
	return []request.Route{
		request.Post(client, request.Write, ofInstance(h.registerOrBeat)).Audited(request.AuditExceptEphemeral),
		request.Delete(client, request.Write, ofInstance(h.withdraw)).Audited(request.AuditExceptEphemeral),
		request.Get(client+"/list", request.Reads, ofService(h.clientList)),
		request.Post(admin, request.Write, ofInstance(h.register)),
		request.Delete(admin, request.Write, ofInstance(h.deregister)),
		request.Put(admin, request.Write, ofInstance(h.update)),
		request.Get(admin, request.Reads, ofInstance(h.detail)),
		request.Put(admin+"/partial", request.Write, ofInstance(h.updatePartly)),
		request.Get(admin+"/list", request.Reads, ofService(h.adminList)),
		request.Put(admin+"/metadata/batch", request.Write, ofService(h.batch(false), checkMetadata)),
		request.Delete(admin+"/metadata/batch", request.Write, ofService(h.batch(true), checkMetadata)),
	}
}

func (h *Instances) registerOrBeat(r *request.Context, key registry.ServiceKey) error {
	heartbeat, err := r.BoundFlag("heartBeat")
	switch {
	case err != nil:
		return err
	case heartbeat:
		return h.beat(r, key)
	}
	return h.register(r, key)
}

// readSpec reads an instance form. Timeouts that contradict each other get Nacos 3's error.
func (h *Instances) readSpec(r *request.Context, key registry.ServiceKey) (registry.Spec, error) {
	spec, err := h.V2.ReadSpec(r, key)
	if _, _, bad := registry.ParseTimeouts(spec.Metadata); bad != nil {
		return spec, envelope.Failure(http.StatusBadRequest, envelope.CodeInstance,
			"Instance 'heart beat interval' must less than 'heart beat timeout' and 'ip delete timeout'.")
	}
	return spec, err
}

// register stores an instance. In this API an address has one instance in a service, so
// registering it in another cluster moves it.
func (h *Instances) register(r *request.Context, key registry.ServiceKey) error {
	spec, err := h.readSpec(r, key)
	if err != nil {
		return err
	}
	if err := checkKind(h.V2.Reader.Service(key), spec.Ephemeral); err != nil {
		return err
	}
	if _, err := h.V2.Writer.Propose(r.Context(), command.Register{Service: key, Spec: spec}); err != nil {
		return err
	}
	if old := h.inOtherCluster(key, spec.Address); old != nil {
		return envelope.Commit(r, h.V2.Writer, command.Deregister{Key: old.Address.In(key)})
	}
	return envelope.OK(r)
}

// checkKind refuses an instance when the service, which may be nil, holds only the other kind.
func checkKind(service *registry.Service, ephemeral bool) error {
	sameKind := func(in *registry.Instance) bool { return in.Ephemeral == ephemeral }
	if service == nil || service.Len() == 0 || slices.ContainsFunc(service.Instances(), sameKind) {
		return nil
	}
	has, wants := "ephemeral", "persistent"
	if ephemeral {
		has, wants = wants, has
	}
	return envelope.Failure(http.StatusBadRequest, envelope.CodeServer, fmt.Sprintf(
		"errCode: 400, errMsg: Current service %s is %s service, can't register %s instance. ",
		service.Key.Grouped, has, wants))
}

// inOtherCluster finds an instance with a's ip and port in another cluster. It leaves out
// those of v1 and gRPC clients, for whom the cluster is part of the identity.
func (h *Instances) inOtherCluster(key registry.ServiceKey, a registry.Address) *registry.Instance {
	service := h.V2.Reader.Service(key)
	if service == nil {
		return nil
	}
	for _, c := range service.Clusters {
		in := service.Instance(registry.Address{Cluster: c.Name, IP: a.IP, Port: a.Port})
		if in != nil && c.Name != a.Cluster && !hasID(in) {
			return in
		}
	}
	return nil
}

// locate reads the instance that a heartbeat or a deregistration means. Both may leave out
// the cluster or name a wrong one.
func (h *Instances) locate(r *request.Context, key registry.ServiceKey) (registry.InstanceKey, error) {
	address, err := v2.ReadAddress(r)
	if h.V2.Reader.Instance(address.In(key)) == nil {
		if in := h.inOtherCluster(key, address); in != nil {
			address = in.Address
		}
	}
	return address.In(key), form.UnlessInstanceExists(r, address.In(key), err)
}

// locateByValue is locate for an operator, who may also spell the address in another way. The service may be nil.
func locateByValue(service *registry.Service, a registry.Address) registry.Address {
	a = spelling.In(service, a)
	if service == nil || service.Holds(a) {
		return a
	}
	for _, in := range service.Instances() {
		if in.Port == a.Port && ipaddr.Same(in.IP, a.IP) && !hasID(in) {
			return in.Address
		}
	}
	return a
}

// beat renews a lease. Code 21003 with status 200 tells the client to register again, which replaces
// what an operator has changed. A node that is behind therefore catches up before it says so.
func (h *Instances) beat(r *request.Context, key registry.ServiceKey) error {
	renewed, err := h.renew(r, key)
	if err == nil && !renewed {
		if err = h.CatchUp(r.Context()); err == nil {
			renewed, err = h.renew(r, key)
		}
	}
	switch {
	case err != nil:
		return err
	case renewed:
		return envelope.OK(r)
	}
	return r.JSON(append(r.Buffer(), `{"code":21003,"message":"instance not found","data":null}`...))
}

// renew passes a heartbeat on, and reports whether this node has the instance that it renewed.
func (h *Instances) renew(r *request.Context, key registry.ServiceKey) (bool, error) {
	target, err := h.locate(r, key)
	if err != nil {
		return false, err
	}
	if in := h.V2.Reader.Instance(target); in != nil && !in.Ephemeral {
		return false, nil
	}
	reply, err := h.V2.Beater.Beat(r.Context(), liveness.Beat{Key: target})
	// The leader also accepts a late beat of an instance that was just deregistered.
	return reply.Known && h.V2.Reader.Instance(target) != nil, err
}

// withdraw is the client API's DELETE, deregister the admin API's.
func (h *Instances) withdraw(r *request.Context, key registry.ServiceKey) error {
	return h.remove(r, key, true)
}

func (h *Instances) deregister(r *request.Context, key registry.ServiceKey) error {
	return h.remove(r, key, false)
}

// remove answers ok for an unknown instance and refuses to remove the other kind.
func (h *Instances) remove(r *request.Context, key registry.ServiceKey, byClient bool) error {
	// The instance may be in another cluster, by a registration that this node has not applied yet.
	if err := h.CatchUp(r.Context()); err != nil {
		return err
	}
	target, err := h.locate(r, key)
	if err != nil {
		return err
	}
	kind, err := v2.ReadKind(r)
	if err != nil {
		return err
	}
	if !byClient {
		target = locateByValue(h.V2.Reader.Service(key), target.Address()).In(key)
	}
	c := form.Deregistration(r, target, kind, byClient)
	c.Key = anycluster.Key(r.Catalog, c)
	h.V2.Readers.Deregisters(r, h.V2.Reader.Service(key), c.Key.Address())
	return envelope.Commit(r, h.V2.Writer, c)
}
