package naming

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/budget"
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/internal/removal"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/liveness"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// Instances answer the routes of instances and of their beats, the lists among them.
type Instances struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Beater takes beats.
	Beater Beater
	// Pusher is nil on a node that pushes to nobody.
	Pusher Subscribing
	// Timeouts warn of timeouts that are no numbers.
	Timeouts *form.Warnings
	// Lists are the rendered lists of instances.
	Lists *encode.Cache
	// Answers bounds the memory of the lists that clients are taking.
	Answers *budget.Budget
	// Readers records who got which list.
	Readers *readers.Readers
}

// Reader reads the state of this node. All methods are safe for concurrent use and
// none blocks; services and instances are immutable.
type Reader interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Services are the services of a namespace in the order of their grouped names.
	Services(namespace string) []*registry.Service
	// NamespaceIDs are all known namespaces: those that have services, or had and have a record.
	NamespaceIDs() []string
	// Counts are the numbers of services and of instances.
	Counts() (services, instances int)
	// Switches are the replicated settings.
	Switches() registry.Switches
}

// Beater takes beats. The strings of a Beat may share memory with the request: an
// implementation that keeps them longer than the call clones them. Beat bounds its
// own waiting and returns early when ctx ends.
type Beater interface {
	Beat(ctx context.Context, b liveness.Beat) (liveness.BeatReply, error)
}

// Subscribing takes subscribers of UDP pushes. It is safe for concurrent use.
type Subscribing interface {
	// Subscribe adds a subscriber or renews it and tells whether it will be pushed to.
	// told is the service as the answer shows it, nil for an unknown one.
	Subscribe(s notify.Subscriber, told *registry.Service) bool
}

// Routes are the routes of instances, those of the 0.x clients among them.
func (h *Instances) Routes() []request.Route {
	return append(h.routesUnder(request.NamingPrefix+"/instance", request.AuditExceptEphemeral), h.legacyRoutes()...)
}

// routesUnder are the routes of the instance controller, which Nacos has under two
// prefixes. registrations is the audit policy of registering and deregistering.
func (h *Instances) routesUnder(prefix string, registrations request.Audit) []request.Route {
	return []request.Route{
		request.Post(prefix, request.Write, h.register).Audited(registrations),
		request.Put(prefix, request.Write, h.update),
		request.Patch(prefix, request.Write, h.patch),
		request.Delete(prefix, request.Write, h.deregister).Audited(registrations),
		request.Get(prefix, request.Reads, h.detail),
		request.Get(prefix+"/list", request.Reads, h.list),
		request.Get(prefix+"/statuses", request.StatusReads, h.statuses),
		request.Put(prefix+"/beat", request.Write, h.beat).Audited(request.AuditNothing),
		request.Put(prefix+"/metadata/batch", request.Write, h.mergeMetadata),
		request.Delete(prefix+"/metadata/batch", request.Write, h.dropMetadata),
	}
}

// register is POST /instance: it puts an instance, new or not.
func (h *Instances) register(r *request.Context) error {
	key, spec, err := form.Instance(r, h.Reader.Switches().DefaultInstanceEphemeral, h.Timeouts)
	if err != nil {
		return err
	}
	return r.Commit(h.Writer, command.Register{Service: key, Spec: spec})
}

// update is PUT /instance: for the Java client since 1.0.0 the instance must be there,
// all others register with it (the oldest know no other verb for that). Of an instance that a
// gRPC client has registered it edits the fields that it names.
func (h *Instances) update(r *request.Context) error {
	key, spec, err := form.Instance(r, h.Reader.Switches().DefaultInstanceEphemeral, h.Timeouts)
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, spec.Address); err != nil {
		return err
	}
	spec.Address = form.AsRegistered(r, key, spec.Address)
	if err := form.UnlessBorrowed(r, spec.In(key)); err != nil {
		return err
	}
	named := form.Named(r)
	if !spec.Ephemeral && r.Optional("ephemeral", "") != "" && !holdsPersistent(h.Reader.Service(key), spec.Address) {
		named = 0 // it must not edit an ephemeral instance
	}
	switch {
	case r.V1Compat2:
		return h.updateAsNacos2(r, key, spec)
	case !r.Agent().Grouped():
		return r.Commit(h.Writer, command.Register{Service: key, Spec: spec, Named: named})
	}
	err = r.Commit(h.Writer, command.Update{Service: key, Spec: spec, Named: named})
	switch {
	case errors.Is(err, registry.ErrServiceNotFound):
		return request.Failed(noService(key))
	case errors.Is(err, registry.ErrInstanceNotFound):
		return request.Failed("instance not exist: " + describe(spec))
	}
	return err
}

func holdsPersistent(service *registry.Service, a registry.Address) bool {
	return service != nil && service.Instance(a) != nil && !service.Instance(a).Ephemeral
}

// updateAsNacos2 never registers: an instance that is not there is `ok`, a missing service is not.
func (h *Instances) updateAsNacos2(r *request.Context, key registry.ServiceKey, spec registry.Spec) error {
	err := r.Commit(h.Writer, form.Nacos2Update(r, key, spec))
	switch {
	case errors.Is(err, registry.ErrServiceNotFound):
		return request.Illegal(noService(key))
	case errors.Is(err, registry.ErrInstanceNotFound):
		return r.OK()
	}
	return err
}

func noService(key registry.ServiceKey) string {
	return "service not found, namespace: " + key.Namespace + ", service: " + key.Grouped
}

// describe is an instance as Nacos prints it: key_weight_healthy_marked_cluster.
func describe(spec registry.Spec) string {
	b := append([]byte(spec.DatumKey()), '_')
	b = append(encode.AppendDouble(b, spec.Weight), '_')
	b = append(strconv.AppendBool(b, spec.Healthy), "_false_"...)
	return string(append(b, spec.Cluster...))
}

// patch is PATCH /instance: it changes the fields that are given.
func (h *Instances) patch(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	address, err := form.Address(r, form.Cluster(r))
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, address); err != nil {
		return err
	}
	p := command.Patch{Key: form.AsRegistered(r, key, address).In(key), Merge: r.V1Compat2}
	if err := form.PatchFields(r, &p); err != nil {
		return err
	}
	err = r.Commit(h.Writer, p)
	if errors.Is(err, registry.ErrServiceNotFound) || errors.Is(err, registry.ErrInstanceNotFound) {
		return request.InNacos2(request.Illegal("instance not found"), http.StatusNotFound, noInstance(h.Reader.Service(key), key, address.Cluster))
	}
	return err
}

// deregister is DELETE /instance. It is `ok` for what is not there; one that names the
// other kind than the instance has is refused.
func (h *Instances) deregister(r *request.Context) error {
	address, err := form.Address(r, form.Cluster(r))
	if err != nil {
		return err
	}
	if v := r.Optional("weight", ""); v != "" {
		if _, err := request.Weight(v); err != nil {
			return err
		}
	}
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	checked := address
	if r.V1Compat2 {
		checked.Cluster = anycluster.ForCheck(address.Cluster)
	}
	if err := form.CheckStoredTarget(r, key, checked); err != nil {
		return err
	}
	kind := registry.AnyKind
	if v := r.Optional("ephemeral", ""); v != "" {
		kind = registry.KindPersistent
		if request.IsTrue(v) {
			kind = registry.KindEphemeral
		}
	}
	if err := form.AwaitSpelling(r, address); err != nil {
		return err
	}
	c, err := removal.Command(r, address.In(key), kind, r.FromSDK())
	if err != nil {
		return err
	}
	h.Readers.Deregisters(r, h.Reader.Service(key), c.Key.Address())
	err = r.Commit(h.Writer, c)
	if errors.Is(err, registry.ErrKindMismatch) {
		return registry.Invalid("ephemeral", r.Optional("ephemeral", ""), "the instance is registered as the other kind")
	}
	return err
}
