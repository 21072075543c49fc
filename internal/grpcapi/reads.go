package grpcapi

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/render"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// maxClusterList bounds a comma-separated list of clusters, in bytes. A subscription keeps it.
	maxClusterList = 1 << 10
	// subscriptionWait is how long a subscription waits for request memory. After a reconnect the Java SDK subscribes
	// on the thread that looks a service up, although it has a list to return.
	subscriptionWait = 20 * time.Millisecond
)

func (c *call) query() (*payload.Payload, error) {
	var r message.ServiceQueryRequest
	key, err := c.reads(&r, &r.Service)
	if err != nil {
		return nil, err
	}
	if len(r.Cluster) > maxClusterList {
		return nil, registry.TooLong("cluster", string(r.Cluster), maxClusterList)
	}
	v := message.View{Clusters: string(r.Cluster), HealthyOnly: r.HealthyOnly.Value}
	date := c.conn.State().Arrival.Await(c.ctx)
	shown := c.conns.Present(key)
	list, err := c.conn.Lend(c.ctx, shown, v, &c.wire.Memory)
	if err != nil {
		return nil, err
	}
	return stamps.Put(message.List(c.in.Type, "", list), date.Stamp(shown)), nil
}

// subscribe begins or ends a subscription; both are answered with the present list. A subscription
// whose list is too large or finds no request memory gets an error, but is made: the Go SDK does not repeat it,
// and would never hear that the list fits again.
func (c *call) subscribe() (*payload.Payload, error) {
	var r message.SubscribeRequest
	key, err := c.reads(&r, &r.Service)
	clusters := string(r.Clusters)
	c.conn.SubscribesAs(c.in.Headers["app"])
	c.subject.Clusters, c.subject.Subscribes = clusters, r.Subscribe.Value
	if err != nil {
		if r.Subscribe.Value && errors.As(err, new(denied)) && c.opts.State.Service(key) != nil {
			c.conn.Denied(key)
		}
		return nil, err
	}
	if len(clusters) > maxClusterList {
		return nil, registry.TooLong("clusters", clusters, maxClusterList)
	}
	date := c.conn.State().Arrival.Await(c.ctx)
	service := c.opts.State.Service(key).Served()
	shown := service
	if shown == nil {
		shown = c.conns.Present(key)
	}
	c.wire.Memory.WaitAtMost(subscriptionWait)
	list, unsent := c.conn.Lend(c.ctx, shown, message.View{Clusters: clusters}, &c.wire.Memory)
	if !r.Subscribe.Value {
		if c.conn.Unsubscribe(key, clusters); unsent != nil {
			return message.Answer(message.Answers[c.in.Type], message.Done()), nil
		}
		return stamps.Put(message.List(c.in.Type, "success", list), date.Stamp(shown)), nil
	}
	// Without subscription memory the Go SDK still gets the present list, since an error would hold up its other calls.
	// It is asked to subscribe again when there is room.
	switch err := c.conn.Subscribe(key, clusters, service); {
	case err != nil && !lacksMemory(err):
		return nil, err
	case err != nil && (unsent != nil || !c.conn.SDK().RedoesInRounds):
		c.conn.Unserved(key, clusters, consumers.List{})
		return nil, withheld{cmp.Or(unsent, err)}
	case unsent != nil:
		return nil, withheld{unsent}
	case err != nil:
		c.conn.Unserved(key, clusters, consumers.ListOf(service))
	case date.Early:
		c.conn.ReturnedEarly(key, clusters, service)
	default:
		c.conn.Returned(key, clusters, service)
	}
	c.conn.Refusals().Served(c.subject)
	return stamps.Put(message.List(c.in.Type, "success", list), date.Stamp(shown)), nil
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
	services, count := c.opts.State.Services(namespace), 0
	for _, s := range services {
		if s.Key.Group() == group {
			count++
		}
	}
	const stringBytes = 16
	if err := c.wire.Memory.Wait(c.ctx, int64(count)*stringBytes); err != nil {
		return nil, err
	}
	names := make([]string, 0, count)
	for _, s := range services {
		if s.Key.Group() == group {
			names = append(names, s.Key.Name())
		}
	}
	slices.Sort(names)
	size := int(min(max(r.PageSize.Value, 0), 1<<20))
	from := min(int(min(max(r.PageNo.Value, 1), 1<<20)-1)*size, len(names))
	return c.page(names[from:min(from+size, len(names))], count)
}

// page is a message.ServiceListResponse, written into a buffer that is reserved first.
func (c *call) page(names []string, count int) (*payload.Payload, error) {
	size := len("]}")
	for _, name := range names {
		size += jsonwrite.Size(name) + len(",")
	}
	if err := c.wire.Memory.Wait(c.ctx, int64(size)); err != nil {
		return nil, err
	}
	b := make([]byte, 0, size)
	for i, name := range names {
		if i > 0 {
			b = append(b, ',')
		}
		b = jsonwrite.String(b, name)
	}
	head := `{"resultCode":200,"errorCode":0,"success":true,"count":` + strconv.Itoa(count) + `,"serviceNames":[`
	return &payload.Payload{Type: message.Answers[c.in.Type], Body: []byte(head), More: [][]byte{append(b, "]}"...)}}, nil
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
		} else if err != nil {
			return nil, err
		}
		if c.conn.Ended() { // it may have left before it came
			c.watches.Leave(c.conn)
		}
	default:
		return nil, registry.Invalid("watchType", string(r.WatchType), "must be WATCH or CANCEL_WATCH")
	}
	return message.Answer(kind, message.Done()), nil
}

// OversizedLists are the services whose list a client of this node cannot be sent.
func (s *Server) OversizedLists() []render.Oversized { return s.lists.Oversized() }
