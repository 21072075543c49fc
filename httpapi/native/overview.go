package native

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

type overview struct{ *API }

func (h overview) endpoints() []rest.Endpoint {
	read := request.Shared
	return rest.Tagged("cluster",
		rest.JSON(rest.Get("/cluster", "getCluster", "Get totals and the status of all nodes", read), h.cluster),
		rest.JSON(rest.Get("/leases", "getLeases", "Get the leader's leases and the state of mass-eviction protection", read), h.leases),
		rest.JSON(rest.Get("/switches", "listSwitches", "List the replicated settings", read), h.switches),
		rest.JSON(rest.Put("/switch", "putSwitch", "Change a replicated setting", request.AdminWrite), h.putSwitch),
	)
}

func (h overview) cluster(c *rest.Call, _ *struct{}) (apiv1.Cluster, error) {
	nodes := h.statuses(c)
	self := nodes[0]
	out := apiv1.Cluster{
		ID: self.ClusterID, Leader: self.Leader, Term: self.Term, Nodes: nodes, Unreachable: []string{},
		Leases: leadersLeases(nodes), Overrides: len(h.overridesIn(c, Scope{})),
		Activity: view.Activity(h.Inspector.Activity(), h.Now()),
	}
	slices.SortFunc(nodes, func(a, b apiv1.Status) int { return strings.Compare(a.ID, b.ID) })
	for _, m := range self.Members {
		if !slices.ContainsFunc(nodes, func(n apiv1.Status) bool { return n.ID == m.ID }) {
			out.Unreachable = append(out.Unreachable, m.ID)
		}
	}
	services := h.view(c).LocalServices("")
	if out.Partial = !c.May(auth.Read, auth.Namespace(auth.Any)); out.Partial {
		out.Leases.Total, out.Leases.Unhealthy = countLeases(services)
		out.Activity = view.Activity(h.readableActivity(c), h.Now())
	}
	for _, s := range services {
		before := out.Unhealthy
		view.Count(&out.Counts, s)
		out.Services++
		if out.Unhealthy > before {
			out.UnhealthyServices++
		}
	}
	return out, nil
}

func countLeases(services []*registry.Service) (total, unhealthy int) {
	for _, s := range services {
		for _, in := range s.Instances() {
			if in.Lease != 0 {
				total++
				if !in.Healthy {
					unhealthy++
				}
			}
		}
	}
	return total, unhealthy
}

// readableActivity counts the events that the timeline still has and the caller may read, oldest minute first. The
// timeline's own counts cover all services.
func (h overview) readableActivity(c *rest.Call) []timeline.Minute {
	var minutes []timeline.Minute
	for _, e := range h.Inspector.Events(timeline.Query{Since: h.Now().Add(-time.Hour).UnixMilli(), MayRead: c.MayRead}) {
		start := e.Time - e.Time%timeline.MinuteMs
		i, found := slices.BinarySearchFunc(minutes, start, func(m timeline.Minute, start int64) int { return cmp.Compare(m.Start, start) })
		if !found {
			minutes = slices.Insert(minutes, i, timeline.Minute{Start: start})
		}
		if e.Kind < timeline.KindEnd {
			minutes[i].Counts[e.Kind]++
		}
	}
	return minutes
}

// statuses leaves out the storm groups, which name services, unless the caller may read everything.
func (h overview) statuses(c *rest.Call) []apiv1.Status {
	nodes := h.Statuses(c)
	if !c.May(auth.Read, auth.Namespace(auth.Any)) {
		for i := range nodes {
			nodes[i].Leases.Groups = nil
		}
	}
	return nodes
}

// leadersLeases takes the highest term: a deposed leader may not have noticed yet.
func leadersLeases(nodes []apiv1.Status) apiv1.Leases {
	var leader apiv1.Status
	for _, n := range nodes {
		if n.Leases.Leading && n.Term > leader.Term {
			leader = n
		}
	}
	return leader.Leases
}

func (h overview) leases(c *rest.Call, _ *struct{}) (apiv1.Leases, error) {
	leases := leadersLeases(h.statuses(c))
	if !leases.Leading {
		return leases, registry.ErrNoLeader.Because("only the leader knows the leases, and none answered")
	}
	return leases, nil
}

var switchDescriptions = map[string]string{
	"check":                    "Mark silent instances unhealthy, evict them, and probe persistent ones.",
	"clientBeatInterval":       "Milliseconds between heartbeats of instances that set no interval. From 15000 on, they leave the lists between heartbeats.",
	"defaultCacheMillis":       "Milliseconds for which a client may use a list.",
	"defaultInstanceEphemeral": "A Nacos registration that names no kind is ephemeral.",
	"defaultPushCacheMillis":   "Milliseconds for which a client that gets pushes may use a list.",
	"expireInstance":           "Evict instances after their delete timeout.",
	"healthCheckTimes":         "Equal probe results in a row that change an instance's health.",
	"lightBeatEnabled":         "Let clients send heartbeats without a copy of the instance.",
	"pushEnabled":              "Push changes to subscribers, by UDP and gRPC. Without it, gRPC consumers get no new lists.",
}

func (h overview) switches(_ *rest.Call, paging *rest.Paging) (apiv1.Page[apiv1.Switch], error) {
	defaults := view.Metadata(registry.DefaultSwitches().Pairs())
	key := func(b []byte, p registry.Pair) []byte { return rest.ByName(b, p.Key) }
	present := h.State.Switches()
	return rest.Paginate(*paging, slices.Values(present.Pairs()), key, func(p registry.Pair) apiv1.Switch {
		s := apiv1.Switch{
			Name: p.Key, Type: "integer", Value: p.Value, Default: defaults[p.Key], Description: switchDescriptions[p.Key],
			Tag: tag.Switch(present, p.Key)}
		if p.Value == "true" || p.Value == "false" {
			s.Type = "boolean"
		}
		return s
	})
}

type putSwitch struct {
	rest.Conditional
	Name string `query:"name" required:"true" example:"healthCheckTimes"`
	Body apiv1.SwitchValue
}

func (h overview) putSwitch(c *rest.Call, in *putSwitch) (apiv1.Result, error) {
	cmd, err := form.SwitchCommand(h.State.Switches(), in.Name, in.Body.Value)
	if err != nil {
		return apiv1.Result{}, err
	}
	return in.Commit(c, cmd)
}
