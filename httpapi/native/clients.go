package native

import (
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

type clients struct{ *API }

func (h clients) endpoints() []rest.Endpoint {
	return rest.Tagged("clients",
		rest.JSON(rest.Get("/clients", "listClients", "List the gRPC connections of all nodes", request.AllNames), h.list),
	)
}

type clientQuery struct {
	rest.Paging
	Client string `query:"client" doc:"A connection id."`
	Node   string `query:"node"`
	IP     string `query:"ip" doc:"The IP or IP:PORT of the connection, or the IP that the client reports."`
	App    string `query:"app"`
	Q      string `query:"q" maxLength:"512" doc:"Part of an application or SDK in any case, with * for any text; an address or its start; or a connection id."`
}

func (h clients) list(c *rest.Call, q *clientQuery) (apiv1.Page[apiv1.Client], error) {
	all := h.Roster.Connections(c, report.ConnectionQuery{ID: q.Client})
	names, text := h.view(c), newSearch(q.Q)
	all = slices.DeleteFunc(all, func(n report.Connection) bool {
		return !fits(q.Node, n.Node) || !fits(q.App, n.App) && q.App != names.Connection(n.ID, n.App) || !fitsIP(q.IP, n.ClientIP) &&
			!fitsAddress(q.IP, n.Addr.Addr().String(), n.Addr.Port()) ||
			q.Q != "" && q.Q != n.ID && !text.inName(names.Connection(n.ID, n.App)) && !text.inName(n.Agent) &&
				!text.inAddress(n.ClientIP, 0) && !text.inAddress(n.Addr.Addr().String(), n.Addr.Port())
	})
	key := func(b []byte, n report.Connection) []byte { return rest.ByName(b, n.ID) }
	return rest.Paginate(q.Paging, slices.Values(all), key, func(n report.Connection) apiv1.Client {
		client := h.client(n)
		client.Application = names.Connection(n.ID, n.App)
		return client
	})
}

func (h clients) client(n report.Connection) apiv1.Client {
	client := apiv1.Client{ID: n.ID, Node: n.Node, Address: n.Addr.String(), IP: n.ClientIP, App: n.App, Agent: n.Agent,
		TLS: n.TLS, ConnectedAt: n.Opened.UTC(), LastActive: n.LastActive.UTC(), Subscriptions: n.Subscriptions}
	if session, found := h.State.Session(n.ID); found {
		for _, p := range session.Services {
			client.Instances += len(p.Addresses)
		}
	}
	return client
}
