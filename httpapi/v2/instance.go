package v2

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/internal/removal"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Reader reads the state of this node. All methods are safe for concurrent use and none
// blocks; services and instances are immutable.
type Reader interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Instance is a registered instance, nil when there is none.
	Instance(registry.InstanceKey) *registry.Instance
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
	// Readers records who got which list.
	Readers *readers.Readers
}

// Routes are the routes of instances.
func (h *Instances) Routes() []request.Route {
	return []request.Route{
		request.Post(request.V2NamingPrefix+"/instance", request.Write, h.register).Audited(request.AuditExceptEphemeral),
		request.Put(request.V2NamingPrefix+"/instance", request.Write, h.update),
		request.Delete(request.V2NamingPrefix+"/instance", request.Write, h.deregister).Audited(request.AuditExceptEphemeral),
		request.Patch(request.V2NamingPrefix+"/instance", request.Write, h.patch),
		request.Get(request.V2NamingPrefix+"/instance", request.Reads, h.detail),
		request.Get(request.V2NamingPrefix+"/instance/list", request.Reads, h.list),
		request.Put(request.V2NamingPrefix+"/instance/beat", request.Write, h.beat).Audited(request.AuditNothing),
		request.Get(request.V2NamingPrefix+"/instance/statuses/:key", request.StatusReads, h.statuses),
		request.Put(request.V2NamingPrefix+"/instance/metadata/batch", request.Write, h.mergeMetadata),
		request.Delete(request.V2NamingPrefix+"/instance/metadata/batch", request.Write, h.dropMetadata),
	}
}

func (h *Instances) register(r *request.Context) error {
	key, spec, err := h.instanceForm(r)
	if err != nil {
		return err
	}
	return envelope.Commit(r, h.Writer, command.Register{Service: key, Spec: spec})
}

// update is PUT: it changes the fields that the request names.
func (h *Instances) update(r *request.Context) error {
	key, spec, err := h.instanceForm(r)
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
	err = envelope.Commit(r, h.Writer, form.Update(r, key, spec))
	if form.IsAbsent(err) {
		return h.NothingToUpdate(key, spec.Cluster, true)
	}
	return err
}

// NothingToUpdate refuses the PUT of an instance that does not exist. Without the service it has Nacos' error.
func (h *Instances) NothingToUpdate(key registry.ServiceKey, cluster string, ephemeral bool) error {
	if h.Reader.Service(key) != nil {
		return h.NoInstance(key, cluster)
	}
	return envelope.Failure(http.StatusBadRequest, envelope.CodeInstance, fmt.Sprintf(
		"service not found, namespace: %s, service: Service{namespace='%s', group='%s', name='%s', ephemeral=%t, revision=0}",
		key.Namespace, key.Namespace, key.Group(), key.Name(), ephemeral))
}

// deregister is DELETE: `ok` for what is not there; naming the other kind is refused.
func (h *Instances) deregister(r *request.Context) error {
	key, err := serviceOf(r, envelope.Missing("serviceName", "String"))
	if err != nil {
		return err
	}
	address, err := ReadAddressIn(r, key)
	if err != nil {
		return err
	}
	kind, err := ReadKind(r)
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, address); err != nil {
		return err
	}
	c, err := removal.Command(r, address.In(key), kind, r.FromSDK())
	if err != nil {
		return err
	}
	h.Readers.Deregisters(r, h.Reader.Service(key), c.Key.Address())
	return envelope.Commit(r, h.Writer, c)
}

// patch is PATCH, which answers a bare `ok` and wants all of its parameters; metadata is
// merged into what is there.
func (h *Instances) patch(r *request.Context) error {
	key, err := groupedService(r)
	if err != nil {
		return err
	}
	for _, name := range []string{"ip", "port", "weight", "enabled", "metadata"} {
		if r.Optional(name, "") == "" {
			return envelope.Unbound(name)
		}
	}
	address, err := form.Address(r, form.Cluster(r))
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, address); err != nil {
		return err
	}
	p := command.Patch{Key: form.AsRegistered(r, key, address).In(key), Merge: true}
	if err := form.PatchFields(r, &p); err != nil {
		if e, is := errors.AsType[*request.Error](err); is { // v1's own refusals are 500
			return envelope.Failure(http.StatusBadRequest, envelope.CodeInvalid, e.Text)
		}
		return err
	}
	p.Healthy = nil // not settable here
	if err := r.Commit(h.Writer, p); !form.IsAbsent(err) {
		return err
	}
	return h.NoInstance(key, address.Cluster)
}

// NoInstance is the error of an instance that is not there.
func (h *Instances) NoInstance(key registry.ServiceKey, cluster string) error {
	if service := h.Reader.Service(key); service == nil || service.Len() == 0 {
		return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound,
			"no ips found for cluster "+request.Shorten(cluster)+" in service "+key.Grouped)
	}
	return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound, "no matched ip found!")
}

// beat is PUT /instance/beat. It has no envelope, and its answer for an unknown
// instance says lightBeatEnabled too.
func (h *Instances) beat(r *request.Context) error {
	key, err := groupedService(r)
	if err != nil {
		return err
	}
	beat, nameless, err := form.ReadBeat(r, key, h.Timeouts)
	if err != nil {
		return err
	}
	sw := h.Reader.Switches()
	answer := liveness.BeatReply{Interval: sw.ClientBeatInterval, LightEnabled: sw.LightBeatEnabled}
	if !nameless {
		if answer, err = h.Beater.Beat(r.Context(), beat); err != nil {
			return err
		}
	}
	code := form.BeatUnknown
	if answer.Known {
		code = form.BeatOK
	}
	b := encode.AppendInt(append(r.Buffer(), `{"clientBeatInterval":`...), int64(answer.Interval))
	b = encode.AppendInt(append(b, `,"code":`...), int64(code))
	b = encode.AppendBool(append(b, `,"lightBeatEnabled":`...), sw.LightBeatEnabled)
	return r.JSON(append(b, '}'))
}
