package grpcapi

import (
	"errors"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/grpcapi/message"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/note"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// serverCheck tells a client its connection's id. It needs no stream and no account.
// Negotiation is announced since the stream's first message is always acknowledged at once.
func (s *Server) serverCheck(c *conn.Conn) *payload.Payload {
	s.metrics.count(message.TypeServerCheck, outcomeOK)
	answer := message.ServerCheckResponse{Result: message.Done(), SupportAbilityNegotiation: true}
	if c != nil {
		c.Touch()
		answer.ConnectionID = c.ID()
	}
	return message.Answer(message.Answers[message.TypeServerCheck], answer)
}

func (c *call) healthCheck() (*payload.Payload, error) {
	return message.Answer(message.Answers[message.TypeHealthCheck], message.Done()), nil
}

// published is the answer to what publishes.
func (c *call) published(kind message.Text) *payload.Payload {
	return message.Answer(message.Answers[c.in.Type], message.InstanceResponse{Result: message.Done(), Type: string(kind)})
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
	var specs []registry.Spec
	switch r.Type {
	case message.Register:
		if r.Instance == nil {
			return nil, registry.Invalid("instance", "", "must be given")
		}
		spec, err := r.Instance.Spec(true, c.app())
		if err != nil {
			return nil, err
		}
		specs = []registry.Spec{spec}
	case message.Deregister:
	default:
		return nil, badType(r.Type)
	}
	if err := c.sessions.Publish(c.ctx, c.conn.ID(), key, specs); err != nil {
		return nil, err
	}
	return c.published(r.Type), nil
}

// writes decodes a request and asks whether the caller may write its service.
func (c *call) writes(into any, of *message.Service) (registry.ServiceKey, error) {
	return c.about(into, of, true)
}

// reads decodes a request and asks whether the caller may read its service.
func (c *call) reads(into any, of *message.Service) (registry.ServiceKey, error) {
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
	if len(r.Instances) > registry.MaxPublish {
		return nil, registry.Invalid("instances", strconv.Itoa(len(r.Instances)), "the limit is "+strconv.Itoa(registry.MaxPublish))
	}
	specs := make([]registry.Spec, 0, len(r.Instances))
	for i := range r.Instances {
		spec, err := r.Instances[i].Spec(true, c.app())
		if err != nil {
			return nil, err
		}
		specs = append(specs, spec)
	}
	if err := c.sessions.Publish(c.ctx, c.conn.ID(), key, distinct(specs)); err != nil {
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
	if r.Type == message.Deregister {
		r.Instance.Weight, r.Instance.Metadata = message.Number{}, nil // they do not count
	}
	spec, err := r.Instance.Spec(false, c.app())
	if err != nil {
		return nil, err
	}
	var change command.Command
	switch r.Type {
	case message.Register:
		change = command.Register{Service: key, Spec: spec}
	case message.Deregister:
		change = command.Deregister{Key: spec.Address.In(key), Kind: registry.KindPersistent}
	default:
		return nil, badType(r.Type)
	}
	info, _ := c.conn.Info()
	ctx := note.With(c.ctx, command.Note{Origin: registry.Origin{Addr: info.ClientIP, Agent: info.Version}})
	if err := c.sessions.Persist(ctx, change); err != nil {
		return nil, err
	}
	return c.published(r.Type), nil
}

func (c *call) query() (*payload.Payload, error) {
	var r message.ServiceQueryRequest
	key, err := c.reads(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	v := message.View{Clusters: string(r.Cluster), HealthyOnly: r.HealthyOnly.Value}
	return message.List(c.in.Type, "", c.lists.List(c.conns.Present(key), v)), nil
}

// subscribe begins or ends a subscription; both are answered with the present list.
func (c *call) subscribe() (*payload.Payload, error) {
	var r message.SubscribeRequest
	key, err := c.reads(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	service := c.opts.State.Service(key)
	shown := service
	if shown == nil {
		shown = c.conns.Present(key)
	}
	list := c.lists.List(shown, message.View{Clusters: string(r.Clusters)})
	if !r.Subscribe.Value {
		c.conn.Unsubscribe(key, string(r.Clusters))
	} else if err := c.conn.Subscribe(key, string(r.Clusters), service); err != nil {
		return nil, err
	}
	return message.List(c.in.Type, "success", list), nil
}

// list is a page of the plain names of a group's services, in order.
func (c *call) list() (*payload.Payload, error) {
	var r message.ServiceListRequest
	if err := c.decode(&r); err != nil {
		return nil, err
	}
	namespace, group := r.NamespaceID(), r.Group()
	if err := c.mayScan(namespace); err != nil {
		return nil, err
	}
	names := make([]string, 0)
	for _, s := range c.opts.State.Services(namespace) {
		if s.Key.Group() == group {
			names = append(names, s.Key.Name())
		}
	}
	slices.Sort(names)
	size := int(min(max(r.PageSize.Value, 0), 1<<20))
	from := min(int(min(max(r.PageNo.Value, 1), 1<<20)-1)*size, len(names))
	page := names[from:min(from+size, len(names))]
	return message.Answer(message.Answers[c.in.Type], message.ServiceListResponse{
		Result: message.Done(), Count: len(names), ServiceNames: page,
	}), nil
}

// fuzzyWatch begins or ends a watch of which services there are.
func (c *call) fuzzyWatch() (*payload.Payload, error) {
	var r message.FuzzyWatchRequest
	if err := c.decode(&r); err != nil {
		return nil, err
	}
	pattern, err := fuzzy.Parse(string(r.GroupKeyPattern))
	if err != nil {
		return nil, err
	}
	if err := c.mayScan(pattern.Namespace); err != nil {
		return nil, err
	}
	kind := message.Answers[c.in.Type]
	switch r.WatchType {
	case message.CancelWatch:
		c.watches.Cancel(c.conn, pattern.Text)
	case message.Watch:
		known := make([]string, 0, len(r.ReceivedGroupKeys))
		for _, key := range r.ReceivedGroupKeys {
			known = append(known, string(key))
		}
		var limit *fuzzy.LimitError
		if err := c.watches.Watch(c.conn, pattern, known, r.Initializing.Value); errors.As(err, &limit) {
			return message.Answer(kind, message.Failed(limit.Code, limit.Text)), nil
		}
		if c.conn.Ended() { // it may have left before it came
			c.watches.Leave(c.conn)
		}
	default:
		return nil, registry.Invalid("watchType", string(r.WatchType), "must be WATCH or CANCEL_WATCH")
	}
	return message.Answer(kind, message.Done()), nil
}
