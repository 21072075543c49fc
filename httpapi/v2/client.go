package v2

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// Clients answer the routes of clients, which register or subscribe.
type Clients struct {
	// Reader reads the state of this node.
	Reader Reader
	// Pusher is nil on a node that pushes to nobody.
	Pusher SubscriberLister
}

// SubscriberLister knows the subscribers of UDP pushes. It is safe for concurrent use.
type SubscriberLister interface {
	// Subscribers are those that a query asks for, in order; of this node or of all. It
	// waits for other nodes, as long as ctx at most.
	Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber
}

// Routes are the routes of clients.
func (h *Clients) Routes() []request.Route {
	return []request.Route{
		request.Get(request.V2NamingPrefix+"/client/list", request.AdminReads, h.list),
		request.Get(request.V2NamingPrefix+"/client", request.AdminReads, h.client),
		request.Get(request.V2NamingPrefix+"/client/publish/list", request.AdminReads, h.published),
		request.Get(request.V2NamingPrefix+"/client/subscribe/list", request.AdminReads, h.subscribed),
		request.Get(request.V2NamingPrefix+"/client/service/publisher/list", request.Reads, h.publishers),
		request.Get(request.V2NamingPrefix+"/client/service/subscriber/list", request.Reads, h.subscribers),
	}
}

// A client of the open API that speaks HTTP is one address and one kind, called
// `ip:port#true` when it is ephemeral. It exists while an instance of that address does.
func clientID(in *registry.Instance) string {
	return in.IP + ":" + strconv.Itoa(int(in.Port)) + "#" + strconv.FormatBool(in.Ephemeral)
}

// subscriberID is the id of a client that subscribes: always an ephemeral one.
func subscriberID(s notify.Subscriber) string {
	return s.Addr.Addr().String() + ":" + strconv.Itoa(int(s.Addr.Port())) + "#true"
}

// subscriptions are those of all clients, of all nodes that answer in time.
func (h *Clients) subscriptions(r *request.Context) []notify.Subscriber {
	if h.Pusher == nil {
		return nil
	}
	return h.Pusher.Subscribers(r.Context(), notify.SubscriberQuery{AllNamespaces: true}, true)
}

// eachInstance calls f for every instance of every namespace, until f says false.
func eachInstance(all Reader, f func(*registry.Service, *registry.Instance) bool) {
	for _, id := range all.NamespaceIDs() {
		for _, service := range all.Services(id) {
			for _, in := range service.Instances() {
				if !f(service, in) {
					return
				}
			}
		}
	}
}

// list is GET /client/list: the ids of all clients, sorted.
func (h *Clients) list(r *request.Context) error {
	var ids []string
	eachInstance(h.Reader, func(_ *registry.Service, in *registry.Instance) bool {
		ids = append(ids, clientID(in))
		return true
	})
	for _, sub := range h.subscriptions(r) {
		ids = append(ids, subscriberID(sub))
	}
	slices.Sort(ids)
	b := append(begin(r), '[')
	for i, id := range slices.Compact(ids) {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendString(b, id)
	}
	return r.JSON(append(b, "]}"...))
}

// client is GET /client: one client. It was last updated when the newest of its
// services changed.
func (h *Clients) client(r *request.Context) error {
	id, err := clientOf(r)
	if err != nil {
		return err
	}
	found, updated := false, int64(0)
	eachInstance(h.Reader, func(service *registry.Service, in *registry.Instance) bool {
		if id.is(in) {
			found, updated = true, max(updated, service.Stamp)
		}
		return true
	})
	for _, sub := range h.subscriptions(r) {
		if !id.subscribes(sub) {
			continue
		}
		found = true
		if service := h.Reader.Service(sub.Service); service != nil {
			updated = max(updated, service.Stamp)
		}
	}
	if !found {
		return noClient(id)
	}
	b := encode.AppendString(append(begin(r), `{"clientId":`...), id.id())
	b = encode.AppendBool(append(b, `,"ephemeral":`...), id.ephemeral)
	b = encode.AppendInt(append(b, `,"lastUpdatedTime":`...), updated)
	b = encode.AppendString(append(b, `,"clientType":"ipPort","clientIp":`...), id.ip)
	b = encode.AppendString(append(b, `,"clientPort":`...), strconv.Itoa(int(id.port)))
	return r.JSON(append(b, "}}"...))
}

// wantedClient is the client that a request names, its text as it came.
type wantedClient struct {
	text      string
	ip        string
	port      uint16
	ephemeral bool
	valid     bool
}

func (w wantedClient) is(in *registry.Instance) bool {
	return w.valid && in.IP == w.ip && in.Port == w.port && in.Ephemeral == w.ephemeral
}

// id is the client's id in its usual spelling.
func (w wantedClient) id() string {
	return w.ip + ":" + strconv.Itoa(int(w.port)) + "#" + strconv.FormatBool(w.ephemeral)
}

// subscribes tells whether a subscription is the client's.
func (w wantedClient) subscribes(s notify.Subscriber) bool {
	return w.valid && w.ephemeral && s.Addr.Port() == w.port && s.Addr.Addr().String() == w.ip
}

func clientOf(r *request.Context) (w wantedClient, err error) {
	w.text = r.Optional("clientId", "")
	if w.text == "" {
		return w, unbound("clientId")
	}
	address, kind, hasKind := strings.Cut(w.text, "#")
	at := strings.LastIndexByte(address, ':')
	if !hasKind || at < 0 || kind != "true" && kind != "false" {
		return w, nil
	}
	n, err := request.Port(address[at+1:])
	if err != nil {
		return w, nil
	}
	w.ip, w.port, w.ephemeral, w.valid = address[:at], n, kind == "true", true
	return w, nil
}

func noClient(w wantedClient) error {
	return failure(http.StatusNotFound, CodeNotFound, "clientId [ "+request.Shorten(w.text)+" ] not exist")
}

// published is GET /client/publish/list: what a client has registered.
func (h *Clients) published(r *request.Context) error {
	id, err := clientOf(r)
	if err != nil {
		return err
	}
	b := append(begin(r), '[')
	n := 0
	eachInstance(h.Reader, func(service *registry.Service, in *registry.Instance) bool {
		if !id.is(in) {
			return true
		}
		if n++; n > 1 {
			b = append(b, ',')
		}
		b = encode.AppendString(append(b, `{"namespace":`...), service.Key.Namespace)
		b = encode.AppendString(append(b, `,"group":`...), service.Key.Group())
		b = encode.AppendString(append(b, `,"serviceName":`...), service.Key.Name())
		b = append(appendPublisher(append(b, `,"registeredInstance":{`...), in), "}}"...)
		return true
	})
	if n == 0 && !slices.ContainsFunc(h.subscriptions(r), id.subscribes) {
		return noClient(id)
	}
	return r.JSON(append(b, "]}"...))
}

func appendPublisher(b []byte, in *registry.Instance) []byte {
	b = encode.AppendString(append(b, `"ip":`...), in.IP)
	b = encode.AppendInt(append(b, `,"port":`...), int64(in.Port))
	return encode.AppendString(append(b, `,"cluster":`...), in.Cluster)
}

// subscribed is GET /client/subscribe/list: what a client is pushed changes of. A client
// that registers too has its subscriptions under another id, with the port of its UDP.
func (h *Clients) subscribed(r *request.Context) error {
	id, err := clientOf(r)
	if err != nil {
		return err
	}
	b := append(begin(r), '[')
	n := 0
	for _, sub := range h.subscriptions(r) {
		if !id.subscribes(sub) {
			continue
		}
		if n++; n > 1 {
			b = append(b, ',')
		}
		b = encode.AppendString(append(b, `{"namespace":`...), sub.Service.Namespace)
		b = encode.AppendString(append(b, `,"group":`...), sub.Service.Group())
		b = encode.AppendString(append(b, `,"serviceName":`...), sub.Service.Name())
		b = encode.AppendString(append(b, `,"subscriberInfo":{"app":`...), sub.App)
		b = encode.AppendString(append(b, `,"agent":`...), sub.Agent)
		b = append(encode.AppendString(append(b, `,"addr":`...), sub.Addr.String()), "}}"...)
	}
	found := n > 0
	eachInstance(h.Reader, func(_ *registry.Service, in *registry.Instance) bool {
		found = found || id.is(in)
		return !found
	})
	if !found {
		return noClient(id)
	}
	return r.JSON(append(b, "]}"...))
}
