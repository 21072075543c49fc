package naming

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/internal/removal"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Instances answer the routes of instances and of their beats, the lists among them.
type Instances struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// Beater takes beats.
	Beater Beater
	Pusher Subscribing
	// Timeouts warn of timeouts that are no numbers.
	Timeouts *form.Warnings
	// Lists are the rendered lists of instances.
	Lists *encode.Cache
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
