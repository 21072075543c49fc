// Package clients presents the registry by client, as the v2 and v3 APIs of Nacos do.
//
// A gRPC client is a connection and has the connection's id. An HTTP client is an address and
// a kind, `ip:port#true` when ephemeral; it exists while it has an instance or a UDP
// subscription. Nothing is indexed by client, so a look-up scans all instances. The package
// starts no goroutines.
package clients

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Reader reads the state of this node. It is safe for concurrent use and does not block.
type Reader interface {
	// Service returns the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Services returns the services of a namespace.
	Services(namespace string) []*registry.Service
	// NamespaceIDs returns all namespaces that may have services.
	NamespaceIDs() []string
	// Counts returns the numbers of services and of instances.
	Counts() (services, instances int)
}

// SubscriberLister lists subscribers. It is safe for concurrent use.
type SubscriberLister interface {
	// Subscribers returns those of this node or of all, sorted by service and address.
	Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber
}

// Directory finds clients. It is safe for concurrent use. Methods that take a context wait
// for other nodes, at most until it ends.
type Directory struct {
	Reader Reader
	Pusher SubscriberLister
	// Connections lists gRPC connections.
	Connections func(context.Context, report.ConnectionQuery) []report.Connection
}

// Client is what is known of one client.
type Client struct {
	ID string
	// Connection is nil for an HTTP client, and when the node that held it does not answer.
	Connection    *report.Connection
	Published     []Publication
	Subscriptions []notify.Subscriber
	// Updated is the newest change stamp of its services, in milliseconds since 1970.
	Updated int64
}

// Publication is an instance with its service.
type Publication struct {
	Service *registry.Service
	*registry.Instance
}

// Exists reports whether the client is connected, publishes or subscribes.
func (c Client) Exists() bool {
	return c.Connection != nil || len(c.Published)+len(c.Subscriptions) > 0
}

// HTTP reports whether the id has the form of an HTTP client's.
func (c Client) HTTP() bool {
	return strings.Contains(c.ID, ":") && (strings.HasSuffix(c.ID, "#true") || !c.Ephemeral())
}

// Ephemeral is false for the client of persistent instances.
func (c Client) Ephemeral() bool { return !strings.HasSuffix(c.ID, "#false") }

// PublisherID returns the id of the client that owns an instance.
func PublisherID(in *registry.Instance) string {
	if in.Session != "" {
		return in.Session
	}
	return in.IP + ":" + strconv.Itoa(int(in.Port)) + "#" + strconv.FormatBool(in.Ephemeral)
}

// SubscriberID returns the id of a subscriber; that of a UDP subscriber has its UDP port.
func SubscriberID(s notify.Subscriber) string {
	if s.Connection != "" {
		return s.Connection
	}
	return s.Addr.Addr().String() + ":" + strconv.Itoa(int(s.Addr.Port())) + "#true"
}

// IDs returns the ids of all clients of the cluster, sorted, never nil.
func (d Directory) IDs(ctx context.Context) []string {
	set, _ := d.all(ctx, true)
	ids := slices.AppendSeq([]string{}, maps.Keys(set))
	slices.Sort(ids)
	return ids
}

// Find collects what a client publishes and subscribes to, on any node.
func (d Directory) Find(ctx context.Context, id string) Client {
	c, query := Client{ID: id}, notify.SubscriberQuery{AllNamespaces: true}
	if !c.HTTP() {
		query.Connection = id
		if found := d.Connections(ctx, report.ConnectionQuery{ID: id}); len(found) > 0 {
			c.Connection, c.Updated = &found[0], found[0].Opened.UnixMilli()
		}
	}
	for p := range d.publications() {
		if PublisherID(p.Instance) == id {
			c.Published, c.Updated = append(c.Published, p), max(c.Updated, p.Service.Stamp)
		}
	}
	for _, sub := range d.Subscribers(ctx, query, true) {
		if SubscriberID(sub) != id {
			continue
		}
		c.Subscriptions = append(c.Subscriptions, sub)
		if service := d.Reader.Service(sub.Service); service != nil {
			c.Updated = max(c.Updated, service.Stamp)
		}
	}
	return c
}

// Subscribers returns the subscribers that q selects, one for each service and client.
func (d Directory) Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber {
	return slices.CompactFunc(slices.Clone(d.Pusher.Subscribers(ctx, q, everywhere)), func(a, b notify.Subscriber) bool {
		return a.Service == b.Service && a.Addr == b.Addr && a.Connection == b.Connection
	})
}

// SubscribersOf returns the subscribers of exactly one service.
func (d Directory) SubscribersOf(ctx context.Context, key registry.ServiceKey, everywhere bool) []notify.Subscriber {
	q := notify.SubscriberQuery{Namespace: key.Namespace, Group: key.Group(), Name: key.Name()}
	return slices.DeleteFunc(d.Subscribers(ctx, q, everywhere), func(s notify.Subscriber) bool { return s.Service != key })
}

// PublishersOf returns the instances of a service that match.
func (d Directory) PublishersOf(key registry.ServiceKey, match func(*registry.Instance) bool) []*registry.Instance {
	service := d.Reader.Service(key)
	if service == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(service.Instances()), func(in *registry.Instance) bool { return !match(in) })
}

// Counts are the numbers of GET /ops/metrics under their names on the wire.
type Counts struct {
	Services      int `json:"serviceCount"`
	Instances     int `json:"instanceCount"`
	Subscriptions int `json:"subscribeCount"`
	Clients       int `json:"clientCount"`
	Connections   int `json:"connectionBasedClientCount"`
	Ephemeral     int `json:"ephemeralIpPortClientCount"`
	Persistent    int `json:"persistentIpPortClientCount"`
	Responsible   int `json:"responsibleClientCount"`
}

// Count counts all publishers, and the subscribers and connections of this node.
func (d Directory) Count(ctx context.Context) Counts {
	ids, subscriptions := d.all(ctx, false)
	n := Counts{Subscriptions: subscriptions, Clients: len(ids), Responsible: len(ids)}
	n.Services, n.Instances = d.Reader.Counts()
	for id := range ids {
		switch c := (Client{ID: id}); {
		case !c.HTTP():
			n.Connections++
		case c.Ephemeral():
			n.Ephemeral++
		default:
			n.Persistent++
		}
	}
	return n
}

func (d Directory) all(ctx context.Context, everywhere bool) (ids map[string]bool, subscriptions int) {
	ids = make(map[string]bool)
	for p := range d.publications() {
		ids[PublisherID(p.Instance)] = true
	}
	for _, c := range d.Connections(ctx, report.ConnectionQuery{Local: !everywhere}) {
		ids[c.ID] = true
	}
	subscribers := d.Subscribers(ctx, notify.SubscriberQuery{AllNamespaces: true}, everywhere)
	for _, sub := range subscribers {
		ids[SubscriberID(sub)] = true
	}
	return ids, len(subscribers)
}

func (d Directory) publications() iter.Seq[Publication] {
	return func(yield func(Publication) bool) {
		for _, namespace := range d.Reader.NamespaceIDs() {
			for _, service := range d.Reader.Services(namespace) {
				for _, in := range service.Instances() {
					if !yield(Publication{service, in}) {
						return
					}
				}
			}
		}
	}
}
