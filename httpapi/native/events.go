package native

import (
	"cmp"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

type events struct{ *API }

func (h events) endpoints() []rest.Endpoint {
	return rest.Tagged("events",
		rest.JSON(rest.Get("/events", "listEvents", "List the timeline, newest first", request.Shared), h.list),
		rest.JSON(rest.Get("/changes", "listChanges", "List outages and what has changed in instances, overrides, configurations and members, newest first", request.Shared), h.changes),
		rest.JSON(rest.Get("/explain", "explain", "Say why an instance is returned or not", request.Shared), h.explain),
	)
}

type eventQuery struct {
	Scope
	AddressFilter
	rest.Paging
	Kind  string `query:"kind" example:"evicted"`
	Since string `query:"since" example:"10m" doc:"An RFC 3339 time, or a duration before now."`
	After uint64 `query:"after" doc:"Only events with a higher seq."`
}

func (h events) list(c *rest.Call, q *eventQuery) (apiv1.Events, error) {
	kind, kindErr := timeline.ParseKind(q.Kind)
	since, sinceErr := rest.Moment("since", q.Since, h.Now())
	before, cursorErr := q.Before()
	if err := cmp.Or(kindErr, sinceErr, cursorErr); err != nil {
		return apiv1.Events{}, err
	}
	q.AddressFilter = q.split()
	found := h.Inspector.Events(timeline.Query{
		Namespace: q.Namespace, Grouped: q.grouped(), Cluster: q.Cluster, IP: q.IP, Port: q.Port, Kind: kind,
		Since: since, After: q.After, Before: before, Limit: q.Limit + 1, MayRead: q.visible(c),
	})
	out := apiv1.Events{Feed: rest.Feed(q.Paging, rest.Map(found, view.Event), func(e apiv1.Event) uint64 { return e.Seq })}
	if q.After != 0 || out.Next != "" { // who follows the timeline, or has not reached its end, is not misled
		return out, nil
	}
	_, out.CompleteSince = h.gaps(q.visible(c), since)
	return out, nil
}

// question does not embed rest.ServiceRef: a missing permission is an answer here, not an error.
type question struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP"`
	Service   string `query:"service" required:"true" example:"orders"`
	AddressFilter
	Clusters    []string `query:"clusters" maxItems:"64" doc:"The clusters that the consumer asks for."`
	HealthyOnly bool     `query:"healthyOnly" doc:"The consumer asks for healthy instances only."`
	Protocol    string   `query:"protocol" enum:"v1,v2" default:"v1" doc:"v2 also stands for gRPC, v3 and DNS."`
	User        string   `query:"user" doc:"The consumer's account. Only administrators may name another's."`
	Consumer    string   `query:"consumer" doc:"The IP, IP:PORT or connection id of a consumer, to say what it has cached."`
}

func (h events) explain(c *rest.Call, q *question) (apiv1.Explanation, error) {
	key := registry.NewServiceKey(q.Namespace, q.Group, q.Service)
	mayRead, err := h.permissionOf(c, q.User)
	if err := cmp.Or(err, registry.ValidateServiceKey(key)); err != nil {
		return apiv1.Explanation{}, err
	}
	q.AddressFilter = q.split()
	asked := explain.Question{
		Service: key, Cluster: q.Cluster, IP: q.IP, Port: q.Port, V2: q.Protocol == "v2" || h.V1Compat2, MayRead: mayRead,
		Query: registry.Query{Clusters: q.Clusters, HealthyOnly: q.HealthyOnly}, Now: h.Now().UnixMilli(), Mirrors: h.mirrorsByNamespace(),
	}
	answer := h.Inspector.Explain(asked)
	h.addReconnection(c, &answer, asked)
	var instance *apiv1.Instance
	if answer.Instance != nil {
		instance = &h.describe(c, placed{key, answer.Instance})[0]
		if p := instance.Probe; p != nil {
			answer.AddProbe(explain.Probe{Type: p.Type, Target: p.Target, At: max(0, p.At.UnixMilli()), Error: p.Error}, h.Now().UnixMilli())
		}
	}
	out := apiv1.Explanation{
		Returned: answer.Returned, Verdict: string(answer.Verdict), Summary: answer.Summary, Instance: instance,
		Facts:  rest.Map(answer.Facts, func(f explain.Fact) apiv1.Fact { return apiv1.Fact(f) }),
		Events: rest.Map(answer.Events, view.Event),
		NearMisses: rest.Map(answer.NearMisses, func(m explain.NearMiss) apiv1.NearMiss {
			return apiv1.NearMiss{InstanceKey: view.InstanceKey(m.Key), Differs: m.Differs}
		}),
	}
	h.addFailover(c, &out, asked)
	if answer.Override != nil {
		out.Override = new(view.Override(answer.Override))
	}
	h.addEvidence(c, &out, asked, answer.Instance)
	if q.Consumer != "" && c.MayRead(key) {
		h.addHoldings(c, &out, asked, q.Consumer)
	}
	return out, nil
}

// permissionOf returns the test of what a user may read; the caller's own without a name.
func (h events) permissionOf(c *rest.Call, user string) (func(registry.ServiceKey) bool, error) {
	if !c.Enforced() || fits(user, c.Request.Caller.Name) {
		return c.MayRead, nil
	}
	if !c.Admin() {
		return nil, auth.ErrDenied
	}
	accounts := h.State.Accounts()
	if _, found := accounts.User(user); !found {
		return nil, registry.Invalid("user", user, "does not exist")
	}
	return func(k registry.ServiceKey) bool { return auth.Allowed(accounts, user, auth.Service(k), auth.Read) }, nil
}
