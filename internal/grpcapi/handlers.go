package grpcapi

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/backlog"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// serverCheck tells a client its connection's id. It needs no stream and no account.
// Negotiation can be announced since the stream's first message is always acknowledged at once.
func (s *Server) serverCheck(c *conn.Conn, negotiate bool) *payload.Payload {
	s.metrics.count(message.TypeServerCheck, outcomeOK)
	answer := message.ServerCheckResponse{Result: message.Done(), SupportAbilityNegotiation: negotiate}
	if c != nil {
		c.Touch()
		answer.ConnectionID = c.ID()
	}
	return message.Answer(message.Answers[message.TypeServerCheck], answer)
}

func (c *call) healthCheck() (*payload.Payload, error) {
	return message.Answer(message.Answers[message.TypeHealthCheck], message.Done()), nil
}

// publishedBodies are the bodies of successful responses, by the request's `type`.
var publishedBodies = func() map[message.Text][]byte {
	bodies := make(map[message.Text][]byte)
	for _, kind := range []message.Text{message.Register, message.Deregister, message.BatchRegister} {
		bodies[kind] = message.Answer("", message.InstanceResponse{Result: message.Done(), Type: string(kind)}).Body
	}
	return bodies
}()

// published is the answer to what publishes.
func (c *call) published(kind message.Text) *payload.Payload {
	return &payload.Payload{Type: message.Answers[c.in.Type], Body: publishedBodies[kind]}
}

// badType refuses a `type` that the request does not have.
func badType(kind message.Text) error {
	return registry.Invalid("type", string(kind), "is not a type of this request")
}

// app is the application that instances of the connection belong to.
func (c *call) app() string {
	if info, _ := c.conn.Info(); info.App != "" {
		return info.App
	}
	return "DEFAULT"
}

// instance registers one instance, which replaces all that the connection published in the
// service, or withdraws that, whatever instance the request names.
func (c *call) instance() (*payload.Payload, error) {
	var r message.InstanceRequest
	key, err := c.writes(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	change := publish.Change{Service: key}
	switch r.Type {
	case message.Register:
		if r.Instance == nil {
			return nil, registry.Invalid("instance", "", "must be given")
		}
		spec, err := c.spec(key, r.Instance, true)
		if err != nil {
			return nil, err
		}
		change.Specs = []registry.Spec{spec}
	case message.Deregister:
		change.Withdrawn = r.Instance.Addresses()
	default:
		return nil, badType(r.Type)
	}
	if err := c.publish(change); err != nil {
		return nil, err
	}
	return c.published(r.Type), nil
}

// spec reads an instance of a request. An id beyond the limit is replaced by a generated one.
func (c *call) spec(key registry.ServiceKey, in *message.Instance, ephemeral bool) (registry.Spec, error) {
	if n := len(in.InstanceID); n > registry.MaxInstanceID {
		c.opts.Logger.Warn("instanceId is too long; a generated id is listed instead",
			"service", key.String(), "bytes", n, "limit", registry.MaxInstanceID, "connection", c.conn.ID())
	}
	return in.Spec(ephemeral, c.app())
}

// publish changes what the connection publishes in a service.
func (c *call) publish(change publish.Change) error {
	change.Client = c.conn.Memory().Client()
	c.noteRegistration(c.conn, change)
	var deregistered int64
	if len(change.Specs) == 0 {
		deregistered = time.Now().UnixNano()
	}
	c.conn.State().Deregistered.Store(deregistered)
	replaces := backlog.Key{Connection: c.conn.ID(), Service: change.Service}
	return c.commitRegistration(change.Service, change.Specs, func() error {
		return c.backlog.Do(c.ctx, replaces, len(change.Specs) > 0, func() error {
			return c.sessions.Publish(c.ctx, c.conn.ID(), change)
		})
	})
}

// noted is the call's context with its origin, for the timeline.
func (c *call) noted() context.Context {
	info, _ := c.conn.Info()
	return note.With(c.ctx, command.Note{Origin: registry.Origin{Addr: info.ClientIP, Agent: info.Version}})
}

// writes decodes a request and asks whether the caller may write its service.
func (c *call) writes(into any, of *message.Service) (registry.ServiceKey, error) {
	return c.about(into, of, true)
}

// reads decodes a request and asks whether the caller may read its service.
func (c *call) reads(into any, of *message.Service) (registry.ServiceKey, error) {
	c.opts.AwaitCurrent(c.ctx)
	return c.about(into, of, false)
}

func (c *call) about(into any, of *message.Service, write bool) (registry.ServiceKey, error) {
	if err := c.decode(into); err != nil {
		return registry.ServiceKey{}, err
	}
	key, err := of.Key()
	if err != nil {
		return key, err
	}
	c.subject.Service = key
	return key, c.may(key, write)
}

// batch makes a list all that the connection publishes in the service. An empty one is none.
func (c *call) batch() (*payload.Payload, error) {
	var r message.BatchInstanceRequest
	key, err := c.writes(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	if r.Type != message.BatchRegister {
		return nil, badType(r.Type)
	}
	specs := make([]registry.Spec, 0, len(r.Instances))
	for i := range r.Instances {
		spec, err := c.spec(key, &r.Instances[i], true)
		if err != nil {
			return nil, err
		}
		specs = append(specs, spec)
	}
	if specs = distinct(specs); len(specs) < len(r.Instances) {
		c.opts.Logger.Warn("a batch names an address more than once; only its last record is listed",
			"service", key.String(), "dropped", len(r.Instances)-len(specs), "connection", c.conn.ID())
	}
	if err := c.publish(publish.Change{Service: key, Specs: specs, Batch: true}); err != nil {
		return nil, err
	}
	return c.published(r.Type), nil
}

// distinct sorts by address; of several at one address the last counts.
func distinct(specs []registry.Spec) []registry.Spec {
	slices.Reverse(specs)
	slices.SortStableFunc(specs, func(a, b registry.Spec) int { return a.Address.Compare(b.Address) })
	return slices.CompactFunc(specs, func(a, b registry.Spec) bool { return a.Address == b.Address })
}

// persistent registers or removes an instance that belongs to no connection.
func (c *call) persistent() (*payload.Payload, error) {
	var r message.InstanceRequest
	key, err := c.writes(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	if r.Instance == nil {
		return nil, registry.Invalid("instance", "", "must be given")
	}
	cluster := strings.TrimSpace(string(r.Instance.ClusterName))
	if r.Type == message.Deregister {
		r.Instance.ClusterName = message.Text(anycluster.ForCheck(cluster))
		r.Instance.Weight, r.Instance.Metadata = message.Number{}, nil // they do not count
	}
	spec, err := c.spec(key, r.Instance, false)
	if err != nil && registry.LegacyIP(spec.IP) && c.opts.State.Service(key).Holds(spec.Address) {
		_, err = registry.ValidateLoggedSpec(spec)
	}
	if err != nil {
		return nil, err
	}
	var commit func() error
	var registered []registry.Spec
	switch r.Type {
	case message.Register:
		registered = []registry.Spec{spec}
		commit = func() error {
			return c.sessions.Persist(c.noted(), command.Register{Service: key, Spec: spec, OverGRPC: true})
		}
	case message.Deregister:
		spec.Cluster = cmp.Or(cluster, spec.Cluster)
		commit = func() error { return c.sessions.RemovePersistent(c.noted(), spec.In(key)) }
	default:
		return nil, badType(r.Type)
	}
	replaces := backlog.Key{Connection: c.conn.ID(), Service: key, Persistent: spec.Address}
	err = c.commitRegistration(key, registered, func() error {
		return c.backlog.Do(c.ctx, replaces, r.Type == message.Register, commit)
	})
	if err != nil {
		return nil, err
	}
	return c.published(r.Type), nil
}
