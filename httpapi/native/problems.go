package native

import (
	"encoding/binary"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The memory that deriving a view takes for each client, use, service and instance.
const clientBytes, useBytes, serviceBytes, instanceBytes = 600, 200, 800, 2000

// survey is the problems that a caller may see.
type survey struct {
	clients  topology.Report
	view     *topology.View
	problems *problems.Set
	apiv1.Doubts
}

// view is the state as the caller may read it.
func (a *API) view(c *rest.Call) *topology.View {
	if c.Admin() {
		return topology.NewView(a.State, nil)
	}
	return topology.NewView(a.State, c.MayRead)
}

func (a *API) survey(c *rest.Call, allClients bool) *survey {
	view := a.view(c)
	found, census := a.Reach.Problems(c, view, allClients)
	return &survey{census.Report, view, found, apiv1.Doubts{Unheard: census.Unheard, Incomplete: census.Incomplete}}
}

// applications derives those of a namespace, or of all for "".
func (a *API) applications(c *rest.Call, namespace string) (*topology.Map, apiv1.Doubts, error) {
	s := a.survey(c, true)
	bytes := 0
	for _, client := range s.clients.Clients {
		bytes += clientBytes
		for _, use := range client.Uses {
			if fits(namespace, s.clients.Services[use.Service].Namespace) {
				bytes += useBytes
			}
		}
	}
	for _, service := range s.view.Services(namespace) {
		bytes += serviceBytes
		if namespace != "" || !s.view.IsMirror(service.Key.Namespace) {
			bytes += instanceBytes * service.Len()
		}
	}
	if err := c.Request.Reserve(bytes); err != nil {
		return nil, apiv1.Doubts{}, err
	}
	return topology.NewMap(s.view, &s.clients, namespace, s.problems), s.Doubts, nil
}

type troubles struct{ *API }

func (h troubles) endpoints() []rest.Endpoint {
	return rest.Tagged("problems",
		rest.JSON(rest.Get("/problems", "listProblems", "List the services that are down, misdirected, degraded or behind, or would not fail over, and the mirrors that are not live", request.Shared), h.list),
		rest.JSON(rest.Get("/failover/check", "checkFailover", "Name what would not fail over to a linked site, by cause", request.RoutineReads), h.checkFailover),
		rest.JSON(rest.Get("/mistakes", "listMistakes", "List the clients that are set up wrongly, with the cause and the setting to change", request.Shared), h.listMistakes),
		rest.JSON(rest.Get("/weak-spots", "listWeakSpots", "List single instances, services on one host or in one zone, and old SDKs", request.Shared), h.weakSpots),
	)
}

type problemQuery struct {
	Scope
	rest.Paging
	Kind string `query:"kind" enum:"down,misdirected,degraded,behind,no_failover,mirror,protection,refused,namespace_name"`
}

func (h troubles) list(c *rest.Call, q *problemQuery) (apiv1.Problems, error) {
	s := h.survey(c, false)
	out, visible := apiv1.Problems{Counts: map[string]int{}, Doubts: s.Doubts}, q.visible(c)
	found := slices.DeleteFunc(s.problems.List(), func(p apiv1.Problem) bool {
		// Who looks at the namespace of the providers wants to know of their lost consumers too.
		return !visible(keyOf(p.ServiceKey)) && (p.NearMiss == nil || !visible(keyOf(p.NearMiss.ServiceKey)))
	})
	if fits(q.Kind, apiv1.ProblemMirror) {
		out.Mirrors = h.ailingMirrors(c, q.Scope, found)
	}
	if q.Service == "" && fits(q.Kind, apiv1.ProblemProtection) {
		out.Protection = apiv1.Protection(h.Configs(c.Request).Protection())
	}
	found = slices.DeleteFunc(found, func(p apiv1.Problem) bool { return !fits(q.Kind, p.Kind) })
	for _, p := range found {
		out.Counts[p.Kind]++
	}
	key := func(b []byte, p apiv1.Problem) []byte {
		return rest.AppendKey(append(b, byte(topology.Severity(p.Kind))), p.Namespace, keyOf(p.ServiceKey).Grouped, p.Cause, p.Clusters)
	}
	page, err := rest.Paginate(q.Paging, slices.Values(found), key, func(p apiv1.Problem) apiv1.Problem { return p })
	out.Page = page
	h.nameConfigs(c, s, out.Items)
	out.Mistakes = h.mistakesBeside(c, q, s.Doubts)
	return out, err
}

func keyOf(k apiv1.ServiceKey) registry.ServiceKey {
	return registry.NewServiceKey(k.Namespace, k.Group, k.Service)
}

type weakSpotQuery struct {
	Namespace string `query:"namespace" doc:"All by default."`
	Kind      string `query:"kind" enum:"single_instance,one_host,one_zone,old_sdk,http_heartbeats"`
	rest.Paging
}

func (h troubles) weakSpots(c *rest.Call, q *weakSpotQuery) (out apiv1.WeakSpots, err error) {
	m, doubts, err := h.applications(c, q.Namespace)
	if err != nil {
		return out, err
	}
	spots := slices.DeleteFunc(m.WeakSpots(q.Namespace), func(s apiv1.WeakSpot) bool { return !fits(q.Kind, s.Kind) })
	out.Doubts = doubts
	out.Page, err = byPlace(q.Paging, spots, func(s apiv1.WeakSpot) apiv1.WeakSpot { return s })
	return out, err
}

// byPlace pages a list whose order has no stable key.
func byPlace[T, V any](p rest.Paging, items []T, view func(T) V) (apiv1.Page[V], error) {
	places := func(yield func(int) bool) {
		for i := 0; i < len(items) && yield(i); {
			i++
		}
	}
	key := func(b []byte, i int) []byte { return binary.BigEndian.AppendUint32(b, uint32(i)) }
	return rest.Paginate(p, places, key, func(i int) V { return view(items[i]) })
}
