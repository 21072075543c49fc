package v2

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Clients answer the routes of clients, which register or subscribe.
type Clients struct{ clients.Directory }

// Routes are the routes of clients.
func (h *Clients) Routes() []request.Route {
	const path = request.V2NamingPrefix + "/client"
	unbound := envelope.Unbound("serviceName")
	return []request.Route{
		request.Get(path+"/list", request.RoutineReads, h.List),
		request.Get(path, request.RoutineReads, h.Named(clients.Client.Exists, showClient)),
		request.Get(path+"/publish/list", request.RoutineReads, h.Named(clients.Client.Exists, showPublished)),
		request.Get(path+"/subscribe/list", request.RoutineReads, h.Named(clients.Client.Exists, showSubscribed)),
		request.Get(path+"/service/publisher/list", request.Reads, named(unbound, h.publishers)),
		request.Get(path+"/service/subscriber/list", request.Reads, named(unbound, h.subscribers)),
	}
}

// List is GET /client/list: the ids of all clients, sorted.
func (h *Clients) List(r *request.Context) error { return envelope.Data(r, h.IDs(r.Context())) }

// Named makes a handler that shows the client in `clientId`, or answers 404 unless it is known.
func (h *Clients) Named(known func(clients.Client) bool, show func(clients.Client) any) func(*request.Context) error {
	return func(r *request.Context) error {
		id := r.Optional("clientId", "")
		if id == "" {
			return envelope.Unbound("clientId")
		}
		c := h.Find(r.Context(), id)
		if !known(c) {
			return envelope.Failure(http.StatusNotFound, envelope.CodeNotFound, "clientId [ "+request.Shorten(id)+" ] not exist")
		}
		return envelope.Data(r, show(c))
	}
}

type clientDetail struct {
	ID          string `json:"clientId"`
	Ephemeral   bool   `json:"ephemeral"`
	Updated     int64  `json:"lastUpdatedTime"`
	Type        string `json:"clientType"`
	ConnectType string `json:"connectType,omitempty"`
	App         string `json:"appName,omitempty"`
	Version     string `json:"version,omitempty"`
	IP          string `json:"clientIp"`
	Port        string `json:"clientPort"`
}

func showClient(c clients.Client) any {
	d := clientDetail{ID: c.ID, Ephemeral: c.Ephemeral(), Updated: c.Updated, Type: "connection"}
	if c.HTTP() {
		colon, hash := strings.LastIndexByte(c.ID, ':'), strings.LastIndexByte(c.ID, '#')
		d.Type, d.IP, d.Port = "ipPort", c.ID[:colon], c.ID[colon+1:hash]
	} else if conn := c.Connection; conn != nil {
		d.ConnectType, d.App, d.Version = "GRPC", conn.App, conn.Agent
		d.IP, d.Port = conn.ClientIP, strconv.Itoa(int(conn.Addr.Port()))
	}
	return d
}

// clientService is a service that a client publishes in or subscribes to.
type clientService struct {
	Namespace    string        `json:"namespace"`
	Group        string        `json:"group"`
	Name         string        `json:"serviceName"`
	Instance     *publisher    `json:"registeredInstance,omitempty"`
	Subscription *subscription `json:"subscriberInfo,omitempty"`
}

type publisher struct {
	IP      string `json:"ip"`
	Port    uint16 `json:"port"`
	Cluster string `json:"cluster"`
	ID      string `json:"clientId,omitempty"`
}

type subscription struct {
	App   string `json:"app"`
	Agent string `json:"agent"`
	Addr  string `json:"addr"`
}

type subscriber struct {
	ID   string `json:"clientId"`
	IP   string `json:"ip"`
	Port uint16 `json:"port"`
}

func showPublished(c clients.Client) any {
	return envelope.Map(c.Published, func(p clients.Publication) clientService {
		key := p.Service.Key
		return clientService{key.Namespace, key.Group(), key.Name(), &publisher{p.IP, p.Port, p.Cluster, ""}, nil}
	})
}

func showSubscribed(c clients.Client) any {
	return envelope.Map(c.Subscriptions, func(s notify.Subscriber) clientService {
		key := s.Service
		return clientService{key.Namespace, key.Group(), key.Name(), nil, &subscription{s.App, s.Agent, s.Addr.String()}}
	})
}

// publishers is GET /client/service/publisher/list. As in Nacos both ip and port must
// match, so that a request without them finds none.
func (h *Clients) publishers(r *request.Context, key registry.ServiceKey) error {
	ephemeral, err := r.Flag("ephemeral", true)
	if err != nil {
		return err
	}
	ip, port := r.Optional("ip", ""), r.Optional("port", "")
	found := h.PublishersOf(key, func(in *registry.Instance) bool {
		return ipaddr.Same(in.IP, ip) && strconv.Itoa(int(in.Port)) == port && in.Ephemeral == ephemeral
	})
	return envelope.Rows(r, found, func(in *registry.Instance) publisher {
		return publisher{in.IP, in.Port, in.Cluster, clients.PublisherID(in)}
	})
}

// subscribers is GET /client/service/subscriber/list: who is pushed changes of exactly
// this service, by any node.
func (h *Clients) subscribers(r *request.Context, key registry.ServiceKey) error {
	if _, err := r.Flag("ephemeral", true); err != nil {
		return err
	}
	return envelope.Rows(r, h.SubscribersOf(r.Context(), key, true), func(s notify.Subscriber) subscriber {
		return subscriber{clients.SubscriberID(s), s.Addr.Addr().String(), s.Addr.Port()}
	})
}
