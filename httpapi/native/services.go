package native

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

type services struct{ *API }

func (h services) endpoints() []rest.Endpoint {
	read, write := request.Shared, request.UserWrite
	return rest.Tagged("services",
		rest.JSON(rest.Get("/services", "listServices", "List and search services", read), h.list),
		rest.JSON(rest.Get("/service", "getService", "Get a service", read), h.get),
		rest.JSON(rest.Put("/service", "putService", "Create a service or replace its settings", write), h.put),
		rest.JSON(rest.Delete("/service", "deleteService", "Delete a service without instances", write), h.delete),
		rest.JSON(rest.Put("/service/minimum", "putServiceMinimum", "Set how many instances a service needs", write), h.putMinimum),
		rest.JSON(rest.Delete("/service/minimum", "deleteServiceMinimum", "Unset a service's minimum of instances", write), h.deleteMinimum),
		rest.JSON(rest.Put("/service/cluster", "putServiceCluster", "Set a cluster's checker", write), h.putCluster),
	)
}

type serviceQuery struct {
	Scope
	rest.Paging
	Q        string   `query:"q" doc:"Part of a name or group in any case, with * for any text; an IP, its start or IP:PORT; or metadata key=value."`
	IP       string   `query:"ip" doc:"The IP, or IP:PORT, of any instance."`
	Metadata []string `query:"metadata,explode" maxItems:"16" doc:"key=value or key, of the service or an instance."`
	Health   string   `query:"health" enum:"healthy,unhealthy,empty" doc:"One unhealthy instance makes it unhealthy, and so does having none that is available."`
	Sort     string   `query:"sort" enum:"name,unhealthy,instances,changed,dependents" default:"name" doc:"unhealthy puts those services first; the others after it the highest. dependents implies detail."`
	Offset   int      `query:"offset" minimum:"0" doc:"Skips so many matches, to jump into the list."`
	Detail   bool     `query:"detail" doc:"Adds dependents, versions, zones and problems. It asks all members."`
}

func (q *serviceQuery) matches(s *registry.Service, text search) bool {
	return (q.Health == "" || q.Health == healthOf(s)) && carries(s, q.Metadata) && (q.Q == "" || found(s, text)) &&
		(q.IP == "" || slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return fitsAddress(q.IP, in.IP, in.Port) }))
}

// found is the free-text search. It ignores the default group, whose name would match most services.
func found(s *registry.Service, q search) bool {
	return s.Key.Grouped == q.text || q.inName(topology.Label(s.Key)) || strings.Contains(q.text, "=") && carries(s, []string{q.text}) ||
		slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return q.inAddress(in.IP, in.Port) })
}

// carries reports whether the service, or one of its instances, has all the metadata.
func carries(s *registry.Service, metadata []string) bool {
	return hasMetadata(s.Metadata, metadata) ||
		slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return hasMetadata(in.Metadata, metadata) })
}

func healthOf(s *registry.Service) string {
	switch {
	case s.Served().Len() == 0:
		return "empty"
	case topology.Serving(s.Served()) == 0, slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return !in.Healthy }):
		return "unhealthy"
	}
	return "healthy"
}

// rank is 0 for the services that are listed first and 1 for the others.
func (q *serviceQuery) rank(s *registry.Service) byte {
	if q.Sort == "unhealthy" && healthOf(s) == "unhealthy" {
		return 0
	}
	return 1
}

func (h services) list(c *rest.Call, q *serviceQuery) (out apiv1.Services, err error) {
	var m *topology.Map
	if q.Detail || q.Sort == "dependents" {
		if m, out.Doubts, err = h.applications(c, q.Namespace); err != nil {
			return out, err
		}
	}
	var ranked [2][]*registry.Service
	readable, text := h.servicesIn(c, q.Scope), newSearch(q.Q)
	for _, s := range readable {
		if q.matches(s, text) {
			rank := q.rank(s)
			ranked[rank] = append(ranked[rank], s)
		}
	}
	all := slices.Concat(ranked[:]...)
	if len(all) == 0 && q.Q != "" {
		out.Suggestion = nearest(q.Q, rest.Map(readable, func(s *registry.Service) string { return s.Key.Name() }))
	}
	show := func(s *registry.Service) apiv1.Service {
		service := serviceFor(c, s)
		if m != nil {
			service.Detail = new(m.Detail(s))
		}
		return service
	}
	key := func(b []byte, s *registry.Service) []byte {
		return rest.AppendKey(append(b, q.rank(s)), s.Key.Namespace, s.Key.Grouped)
	}
	if figure := q.figure(m); figure != nil {
		slices.SortStableFunc(all, func(a, b *registry.Service) int { return cmp.Compare(figure(b), figure(a)) })
		out.Page, err = byPlace(q.Paging, all[min(q.Offset, len(all)):], show)
	} else {
		out.Page, err = rest.Paginate(q.Paging, slices.Values(all[min(q.Offset, len(all)):]), key, show)
	}
	out.Total = len(all)
	return out, err
}

// figure is what the list is sorted by, or nil for an order by name.
func (q *serviceQuery) figure(m *topology.Map) func(*registry.Service) int64 {
	return map[string]func(*registry.Service) int64{
		"instances":  func(s *registry.Service) int64 { return int64(s.Len()) },
		"changed":    func(s *registry.Service) int64 { return s.Stamp },
		"dependents": func(s *registry.Service) int64 { return int64(m.Dependents(s.Key)) },
	}[q.Sort]
}

// serviceFor shows a service with the caller's right to change it.
func serviceFor(c *rest.Call, s *registry.Service) apiv1.Service {
	service := view.Service(s)
	service.Writable = c.May(auth.Write, auth.Service(s.Key))
	return service
}

func (h services) get(c *rest.Call, in *rest.ServiceRef) (apiv1.Service, error) {
	s := h.State.Service(in.ServiceKey())
	if s == nil {
		return apiv1.Service{}, notFound("service", in.ServiceKey())
	}
	c.SetETag(s.Revision)
	return serviceFor(c, s), nil
}

type putService struct {
	rest.ServiceRef
	rest.Conditional
	Body apiv1.ServiceSpec
}

func (h services) put(c *rest.Call, in *putService) (apiv1.Result, error) {
	key := in.ServiceKey()
	spec := registry.ServiceSpec{ProtectThreshold: in.Body.ProtectThreshold, Metadata: metadataOf(in.Body.Metadata),
		Selector: registry.Selector{Type: registry.SelectorNone}}
	if text := in.Body.Selector; text != "" {
		if _, ok := encode.SelectorLabels(text); !ok {
			return apiv1.Result{}, registry.Invalid("selector", text, "must be like CONSUMER.label.a = PROVIDER.label.a")
		}
		spec.Selector = registry.Selector{Type: registry.SelectorLabel, Expression: text}
	}
	if err := registry.ValidateServiceSpec(spec); err != nil {
		return apiv1.Result{}, err
	}
	present := h.State.Service(key)
	return upsert(c, in.Conditional, present != nil && !present.OnlyBorrows(),
		command.ServiceCreate{Key: key, Spec: spec}, command.ServiceUpdate{Key: key, Spec: spec})
}

// upsert commits create or update. exists is this node's view, which may be behind: when the state
// machine contradicts it, the other command follows.
func upsert(c *rest.Call, cond rest.Conditional, exists bool, create, update command.Command) (apiv1.Result, error) {
	first, second, contradiction := create, update, apiv1.CodeExists
	if exists {
		first, second, contradiction = update, create, apiv1.CodeNotFound
	}
	result, err := cond.Commit(c, first)
	if err != nil && rest.Translate(err).Code == contradiction {
		return cond.Commit(c, second)
	}
	return result, err
}

type deleteService struct {
	rest.ServiceRef
	rest.Conditional
}

func (h services) delete(c *rest.Call, in *deleteService) (apiv1.Result, error) {
	result, err := in.Commit(c, command.ServiceDelete{Key: in.ServiceKey()})
	if h.State.Service(in.ServiceKey()).OnlyBorrows() {
		err = asConflict(err)
	}
	return result, err
}

type putMinimum struct {
	rest.ServiceRef
	rest.Conditional
	Body apiv1.ServiceMinimum
}

func (h services) putMinimum(c *rest.Call, in *putMinimum) (apiv1.Result, error) {
	return in.Commit(c, command.ServiceMinimum{Key: in.ServiceKey(), MinInstances: &in.Body.MinInstances})
}

func (h services) deleteMinimum(c *rest.Call, in *deleteService) (apiv1.Result, error) {
	return in.Commit(c, command.ServiceMinimum{Key: in.ServiceKey()})
}

type putCluster struct {
	rest.ServiceRef
	rest.Conditional
	Cluster string `query:"cluster" default:"DEFAULT"`
	Body    apiv1.ClusterSpec
}

func (h services) putCluster(c *rest.Call, in *putCluster) (apiv1.Result, error) {
	// The secrets that are kept must be the current ones.
	if err := c.Request.CatchUp(c); err != nil {
		return apiv1.Result{}, err
	}
	var old registry.Cluster
	if s := h.State.Service(in.ServiceKey()); s != nil {
		old, _ = s.Cluster(in.Cluster)
	}
	cluster := registry.NewCluster(in.Cluster)
	cluster.Metadata, cluster.Checker = metadataOf(in.Body.Metadata), checkerOf(in.Body.Checker, old.Checker)
	if port := in.Body.Checker.Port; port != 0 {
		cluster.CheckPort, cluster.UseInstancePort = port, false
	}
	if err := registry.ValidateClusterSettings(cluster); err != nil {
		return apiv1.Result{}, err
	}
	return in.Commit(c, command.ClusterUpdate{Key: in.ServiceKey(), Cluster: cluster})
}

// checkerOf keeps the secrets that the request leaves out: its sender cannot read them.
func checkerOf(given apiv1.Checker, old registry.Checker) registry.Checker {
	checker := registry.Checker{Type: given.Type}
	switch given.Type {
	case registry.CheckHTTP:
		checker.Path, checker.Headers = given.Path, valueOr(given.Headers, old.Headers)
		checker.ExpectedCode = cmp.Or(given.ExpectedCode, http.StatusOK)
	case registry.CheckMySQL:
		checker.User, checker.Password, checker.Command = given.User, valueOr(given.Password, old.Password), given.Command
	}
	return checker
}
