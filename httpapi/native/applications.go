package native

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

type applications struct{ *API }

func (h applications) endpoints() []rest.Endpoint {
	return rest.Tagged("applications",
		rest.JSON(rest.Get("/applications", "listApplications", "List applications with what they provide and subscribe to", request.Shared), h.list),
		rest.JSON(rest.Get("/application", "getApplication", "Get an application, with the configurations that it listens to", request.Shared), h.get),
		rest.JSON(rest.Get("/graph", "getGraph", "Get what depends on a service, and what it depends on", request.Shared), h.graph),
	)
}

type applicationQuery struct {
	Namespace string `query:"namespace" doc:"All by default."`
	Q         string `query:"q" maxLength:"512" doc:"Part of a name or SDK in any case, with * for any text, or an IP or its start."`
	IP        string `query:"ip" doc:"One of its hosts."`
	Client    string `query:"client" doc:"The id of one of its connections."`
	rest.Paging
}

func (q *applicationQuery) matches(a *topology.App, text search) bool {
	return (q.IP == "" || a.HasHost(func(host string) bool { return ipaddr.Same(q.IP, host) })) &&
		(q.Client == "" || slices.Contains(a.Connections(), q.Client)) &&
		(q.Q == "" || text.inName(a.Text) || slices.ContainsFunc(a.SDKs(), text.inName) ||
			a.HasHost(func(host string) bool { return text.inAddress(host, 0) }))
}

func (h applications) list(c *rest.Call, q *applicationQuery) (out apiv1.Applications, err error) {
	m, doubts, err := h.applications(c, q.Namespace)
	if err != nil {
		return out, err
	}
	text := newSearch(q.Q)
	found := slices.DeleteFunc(m.Apps(), func(a *topology.App) bool { return !q.matches(a, text) })
	key := func(b []byte, a *topology.App) []byte { return rest.AppendKey(b, a.Namespace, a.Text) }
	if out.Doubts = doubts; len(found) == 0 && q.Q != "" {
		out.Suggestion = nearest(q.Q, names(m))
	}
	out.Page, err = rest.Paginate(q.Paging, slices.Values(found), key, m.Describe)
	return out, err
}

func names(m *topology.Map) []string {
	return rest.Map(m.Apps(), func(a *topology.App) string { return a.Text })
}

type applicationRef struct {
	Namespace string `query:"namespace" default:"public"`
	Name      string `query:"name" required:"true" maxLength:"512" example:"orders"`
}

func (h applications) get(c *rest.Call, in *applicationRef) (out apiv1.ApplicationDetail, err error) {
	m, doubts, err := h.applications(c, in.Namespace)
	if err != nil {
		return out, err
	}
	a := m.App(in.Namespace, in.Name)
	if a == nil {
		return out, rest.Errorf(apiv1.CodeNotFound, "no application %q is known in namespace %s%s", in.Name, in.Namespace, didYouMean(in.Name, names(m)))
	}
	out = apiv1.ApplicationDetail{Application: m.Describe(a), Connections: a.Connections(), Doubts: doubts}
	var keys []config.Key
	configs := h.Configs(c.Request)
	for _, host := range out.Hosts[:min(len(out.Hosts), apiv1.ListenedHosts)] {
		shared := m.Shares(a, host)
		for _, l := range configs.ListenersAt(c, host) {
			// Spring Cloud and Dubbo report no name, but name their configurations after the application.
			likely := !shared || l.Key.Namespace == a.Namespace && strings.HasPrefix(l.Key.DataID, a.Text)
			if app := topology.Reported(l.App); app == a.Text || app == "" && likely {
				keys = append(keys, l.Key)
			}
		}
	}
	slices.SortFunc(keys, config.Key.Compare)
	out.Listens = rest.Map(slices.Compact(keys), func(k config.Key) apiv1.ConfigKey { return apiv1.ConfigKey(k) })
	out.Missing = h.missingConfigs(c, out.Listens)
	return out, nil
}

type graphQuery struct {
	rest.ServiceRef
	Depth int `query:"depth" default:"3" minimum:"1" maximum:"10" doc:"How many steps upstream get nodes."`
	Width int `query:"width" default:"12" minimum:"2" maximum:"500" doc:"The most nodes at one depth."`
}

// graph also serves a name that is no service, since consumers may wait for it.
func (h applications) graph(c *rest.Call, q *graphQuery) (apiv1.Graph, error) {
	key := q.ServiceKey()
	m, doubts, err := h.applications(c, key.Namespace)
	if err != nil {
		return apiv1.Graph{}, err
	}
	g := m.Graph(key, q.Depth, q.Width)
	if g.Doubts = doubts; h.State.Service(key) == nil && len(g.Dependents) == 0 {
		return apiv1.Graph{}, notFound("service", key)
	}
	return g, nil
}
