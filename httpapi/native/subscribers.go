package native

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

type subscribers struct{ *API }

func (h subscribers) endpoints() []rest.Endpoint {
	return rest.Tagged("clients",
		rest.JSON(rest.Get("/subscribers", "listSubscribers", "List consumers, and whether their lists are current", request.Shared), h.list),
		rest.JSON(rest.Get("/subscribers/wait", "waitForSubscribers", "Wait until nobody can call an instance, or all consumers have a service's list", request.Shared), h.wait),
	)
}

type subscriberQuery struct {
	Scope
	rest.Paging
	IP     string `query:"ip"`
	Client string `query:"client" doc:"A connection id."`
	App    string `query:"app" doc:"An application, as /applications names it."`
	State  string `query:"state" enum:"current,behind,unknown"`
}

func (q *subscriberQuery) filter() consumers.Filter {
	f := consumersAt(cmp.Or(q.IP, q.Client)) // with a filter, the members report no other connections
	f.Application = q.App
	if q.State != "" {
		f.Current = new(q.State == apiv1.StateCurrent)
	}
	return f
}

func (h subscribers) list(c *rest.Call, q *subscriberQuery) (apiv1.Subscribers, error) {
	// Nodes match parts of names; the scope then keeps the exact ones.
	ask := consumers.Query{SubscriberQuery: notify.SubscriberQuery{
		Namespace: q.Namespace, AllNamespaces: q.Namespace == "", Name: registry.NewServiceKey(q.Namespace, q.Group, q.Service).Name(), Connection: q.Client,
	}}
	if grouped := q.grouped(); grouped != "" && q.Namespace != "" {
		ask.Services = []registry.ServiceKey{{Namespace: q.Namespace, Grouped: grouped}}
	}
	if q.grouped() == "" {
		ask.Group = q.Group
	}
	census := h.Reach.Census(c, ask, q.filter())
	past := histories{h.Reach, map[registry.ServiceKey]*consumers.History{}}
	rows := h.rows(c, q, census.Consumers, past)
	key := func(b []byte, r subscriberRow) []byte { return append(b, r.key...) }
	page, err := rest.Paginate(q.Paging, slices.Values(rows), key, func(r subscriberRow) apiv1.Subscriber { return h.show(r, past) })
	out := apiv1.Subscribers{Page: page, Incomplete: census.Incomplete, Uncounted: h.uncounted("list", h.lentIn(c, q))}
	for _, row := range rows {
		if row.current {
			out.Current++
		}
	}
	return out, err
}

// rows has the consumers that a query selects and the caller may see, by key. Of those with the same key, the first counts.
func (h subscribers) rows(c *rest.Call, q *subscriberQuery, all []consumers.Consumer, past histories) []subscriberRow {
	visible, names, filter, now := q.visible(c), h.view(c), q.filter(), time.Now()
	rows := make([]subscriberRow, 0, len(all))
	listed := make(map[string]bool, len(all))
	var key []byte
	for i := range all {
		one := &all[i]
		key = appendServiceKey(key[:0], one.Service)
		key = rest.AppendKey(key, one.Addr.String(), one.Connection, one.Agent, one.Clusters, one.App, string(one.Protocol))
		if listed[string(key)] || !visible(one.Service) || !filter.Locates(&one.Identity) {
			continue
		}
		row := subscriberRow{key: string(key), consumer: one, current: past.of(one.Service).Assess(one, now)}
		row.application = names.Consumer(new(topology.PeerOf(&one.Identity)), one.Service.Namespace).Text
		listed[row.key] = true
		if fits(q.State, row.state()) && fits(q.App, row.application) {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b subscriberRow) int { return strings.Compare(a.key, b.key) })
	return rows
}

// lentIn has the lent namespaces in which a query covers a service that the caller may read. One about a client is about this cluster.
func (h subscribers) lentIn(c *rest.Call, q *subscriberQuery) (ids []string) {
	if q.IP != "" || q.Client != "" {
		return nil
	}
	for _, id := range h.State.NamespaceIDs() {
		if fits(q.Namespace, id) && len(h.Links.LentTo(id)) > 0 && len(h.servicesIn(c, Scope{id, q.Group, q.Service})) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// subscriberRow is what it takes to select and sort a consumer.
type subscriberRow struct {
	key, application string
	consumer         *consumers.Consumer
	current          bool
}

func (r subscriberRow) state() string {
	if r.current {
		return apiv1.StateCurrent
	}
	return apiv1.StateBehind
}

// show takes a walk of the service, so it is only for the rows of one page.
func (h subscribers) show(r subscriberRow, past histories) apiv1.Subscriber {
	history := past.of(r.consumer.Service)
	out := view.Consumer(*r.consumer, history.Service, r.current)
	out.Application = r.application
	out.Borrowed = view.Borrowed(h.State.Service(r.consumer.Service))
	if !r.current {
		stale, missing := history.Difference(r.consumer)
		out.Stale, out.Missing = someAddresses(stale), someAddresses(missing)
	}
	return out
}

// consumersAt takes an IP, IP:PORT, a connection id or nothing.
func consumersAt(address string) consumers.Filter {
	host, port, _ := splitAddress(address)
	return consumers.Filter{Host: cmp.Or(host, address), Port: port}
}

// maxDifferences bounds each list of instances in which a consumer differs.
const maxDifferences = 10

func someAddresses(all []registry.Address) []string {
	return rest.Map(all[:min(len(all), maxDifferences)], hostPort)
}

// histories has those of the services that one request has looked at.
type histories struct {
	source Reach
	known  map[registry.ServiceKey]*consumers.History
}

func (hs histories) of(k registry.ServiceKey) *consumers.History {
	if hs.known[k] == nil {
		hs.known[k] = hs.source.History(k)
	}
	return hs.known[k]
}
