package v3

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/clients"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Clients answer the admin routes of publishers and subscribers, HTTP and gRPC alike.
type Clients struct{ V2 *v2.Clients }

// Routes are the routes of clients.
func (h *Clients) Routes() []request.Route {
	const path = adminPath + "/client"
	// An HTTP client is only an address. Its lists are empty after its last instance has left.
	listable := func(c clients.Client) bool { return c.Exists() || c.HTTP() }
	return []request.Route{
		request.Get(path+"/list", request.RoutineReads, h.V2.List),
		request.Get(path, request.RoutineReads, h.V2.Named(clients.Client.Exists, showClient)),
		request.Get(path+"/publish/list", request.RoutineReads, h.V2.Named(listable, showPublished)),
		request.Get(path+"/subscribe/list", request.RoutineReads, h.V2.Named(listable, showSubscribed)),
		request.Get(path+"/service/publisher/list", request.Reads, ofService(h.publishers, checkIP, port("port"))),
		request.Get(path+"/service/subscriber/list", request.Reads, ofService(h.subscribers, checkIP, port("port"))),
		request.Get(adminPath+"/service/subscribers", request.Reads, ofService(h.subscriberPage)),
	}
}

// clientDetail has nulls for what only a connection has.
type clientDetail struct {
	ID          string  `json:"clientId"`
	Ephemeral   bool    `json:"ephemeral"`
	Updated     int64   `json:"lastUpdatedTime"`
	Type        string  `json:"clientType"`
	ConnectType *string `json:"connectType"`
	App         *string `json:"appName"`
	Version     *string `json:"version"`
	IP          *string `json:"clientIp"`
	Port        uint16  `json:"clientPort"`
}

func showClient(c clients.Client) any {
	d := clientDetail{ID: c.ID, Ephemeral: c.Ephemeral(), Updated: c.Updated, Type: "ipPort"}
	if !c.HTTP() {
		d.Type, d.ConnectType = "connection", new("GRPC")
	}
	if conn := c.Connection; conn != nil {
		d.App, d.Version, d.IP, d.Port = &conn.App, &conn.Agent, &conn.ClientIP, conn.Addr.Port()
	}
	return d
}

type serviceRef struct {
	Namespace string `json:"namespaceId"`
	Group     string `json:"groupName"`
	Name      string `json:"serviceName"`
}

func refOf(key registry.ServiceKey) serviceRef {
	return serviceRef{key.Namespace, key.Group(), key.FullName()}
}

type clientService struct {
	serviceRef
	Publisher  *publisher  `json:"publisherInfo"`
	Subscriber *subscriber `json:"subscriberInfo"`
}

type publisher struct {
	ID      *string `json:"clientId"`
	IP      string  `json:"ip"`
	Port    uint16  `json:"port"`
	Cluster string  `json:"clusterName"`
}

type subscriber struct {
	ID      *string `json:"clientId"`
	App     string  `json:"appName"`
	Agent   string  `json:"agent"`
	Address string  `json:"address"`
}

type subscriberRow struct {
	serviceRef
	IP      string `json:"ip"`
	Port    uint16 `json:"port"`
	Agent   string `json:"agent"`
	App     string `json:"appName"`
	Address string `json:"address"`
}

func showPublished(c clients.Client) any {
	return envelope.Map(c.Published, func(p clients.Publication) clientService {
		return clientService{serviceRef: refOf(p.Service.Key), Publisher: &publisher{nil, p.IP, p.Port, p.Cluster}}
	})
}

func showSubscribed(c clients.Client) any {
	return envelope.Map(c.Subscriptions, func(s notify.Subscriber) clientService {
		return clientService{serviceRef: refOf(s.Service), Subscriber: &subscriber{nil, s.App, s.Agent, s.Addr.String()}}
	})
}

// matches applies the optional filters `ip` and `port`.
func matches(r *request.Context, ip string, port uint16) bool {
	wanted, _ := r.Number("port", int(port)) // checked before the handler
	return ipaddr.Same(r.Optional("ip", ip), ip) && wanted == int(port)
}

func (h *Clients) publishers(r *request.Context, key registry.ServiceKey) error {
	found := h.V2.PublishersOf(key, func(in *registry.Instance) bool { return matches(r, in.IP, in.Port) })
	return envelope.Rows(r, found, func(in *registry.Instance) publisher {
		return publisher{new(clients.PublisherID(in)), in.IP, in.Port, in.Cluster}
	})
}

func (h *Clients) subscribers(r *request.Context, key registry.ServiceKey) error {
	found := slices.DeleteFunc(h.V2.SubscribersOf(r.Context(), key, true), func(s notify.Subscriber) bool {
		return !matches(r, s.Addr.Addr().String(), s.Addr.Port())
	})
	return envelope.Rows(r, found, func(s notify.Subscriber) subscriber {
		return subscriber{new(clients.SubscriberID(s)), s.App, s.Agent, s.Addr.String()}
	})
}

// subscriberPage lists a service's subscribers: of all nodes unless aggregation is false.
func (h *Clients) subscriberPage(r *request.Context, key registry.ServiceKey) error {
	page, badPage := readPage(r)
	everywhere, badFlag := r.Flag("aggregation", true)
	if err := cmp.Or(badFlag, badPage); err != nil {
		return err
	}
	found := clients.Rows(h.V2.SubscribersOf(r.Context(), key, everywhere))
	return envelope.Data(r, fill(page, found, func(s notify.Subscriber) subscriberRow {
		return subscriberRow{refOf(key), s.Addr.Addr().String(), s.Addr.Port(), s.Agent, s.App, s.Addr.String()}
	}))
}
