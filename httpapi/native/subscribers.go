package native

import (
	"cmp"
	"maps"
	"slices"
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
	f := consumersAt(q.IP)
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
	filter := q.filter()
	census := h.Reach.Census(c, ask, filter)
	visible, names, rows := q.visible(c), h.view(c), map[string]subscriberRow{}
	add := func(id consumers.Identity, row subscriberRow) {
		key := rest.AppendKey(nil, id.Service.Namespace, id.Service.Grouped, id.Addr.String(), id.Connection)
		key = rest.AppendKey(key, id.Agent, id.Clusters, id.App, row.Protocol)
		if _, listed := rows[string(key)]; !listed && visible(id.Service) && filter.Locates(&id) {
			row.Application = names.Consumer(new(topology.PeerOf(&id)), id.Service.Namespace).Text
			rows[string(key)] = row
		}
	}
	past, now := histories{h.Reach, map[registry.ServiceKey]*consumers.History{}}, time.Now()
	for i := range census.Consumers {
		one := &census.Consumers[i]
		history := past.of(one.Service)
		current := history.Assess(one, now)
		add(one.Identity, subscriberRow{view.Consumer(*one, history.Service, current), one})
	}
	maps.DeleteFunc(rows, func(_ string, s subscriberRow) bool { return !fits(q.State, s.State) || !fits(q.App, s.Application) })
	page, err := rest.Paginate(q.Paging, slices.Values(slices.Sorted(maps.Keys(rows))), rest.ByName,
		func(key string) apiv1.Subscriber { return rows[key].withDifference(past) })
	out := apiv1.Subscribers{Page: page, Incomplete: census.Incomplete, Uncounted: h.uncounted("list", h.lentIn(c, q))}
	for _, row := range rows {
		if row.State == apiv1.StateCurrent {
			out.Current++
		}
	}
	return out, err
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

// subscriberRow has no consumer if its state is unknown.
type subscriberRow struct {
	apiv1.Subscriber
	consumer *consumers.Consumer
}

// withDifference takes a walk of the service, so it is only for the rows of one page.
func (r subscriberRow) withDifference(past histories) apiv1.Subscriber {
	if r.State == apiv1.StateBehind {
		stale, missing := past.of(r.consumer.Service).Difference(r.consumer)
		r.Stale, r.Missing = someAddresses(stale), someAddresses(missing)
	}
	return r.Subscriber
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
