package naming

import (
	"context"
	"errors"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Clusters answer the routes of clusters and of the health that is set by hand.
type Clusters struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// CatchUp waits until this node has applied what was acknowledged anywhere before.
	CatchUp func(context.Context) error
}

// Routes are the routes of clusters and of the health set by hand.
func (h *Clusters) Routes() []request.Route {
	return []request.Route{
		request.Put(request.NamingPrefix+"/cluster", request.Write, h.updateCluster),
		request.Put(request.NamingPrefix+"/health", request.Write, h.setHealth),
		request.Put(request.NamingPrefix+"/health/instance", request.Write, h.setHealth),
		request.Get(request.NamingPrefix+"/health/server", request.Shared, h.healthServer),
	}
}

// updateCluster is PUT /cluster: the probe and metadata of a cluster, made when missing.
func (h *Clusters) updateCluster(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	name, err := r.Required("clusterName")
	if err != nil {
		return err
	}
	c := registry.Cluster{Name: name}
	if c.CheckPort, err = form.CheckPort(r); err != nil {
		return err
	}
	useInstancePort, err := r.Required("useInstancePort4Check")
	if err != nil {
		return err
	}
	c.UseInstancePort = request.IsTrue(useInstancePort)
	checker, err := r.Required("healthChecker")
	if err != nil {
		return err
	}
	if c.Checker, err = form.ParseChecker(checker); err != nil {
		return err
	}
	text, _ := r.Params.Get("metadata")
	if c.Metadata, err = form.ParseMetadata(text); err != nil {
		return err
	}
	return h.commit(r, key, c)
}

func (h *Clusters) commit(r *request.Context, key registry.ServiceKey, c registry.Cluster) error {
	if err := registry.ValidateServiceKey(key); err != nil {
		return err
	}
	if err := form.CheckCluster(c.Name); err != nil {
		return err
	}
	if err := registry.ValidateClusterSettings(c); err != nil {
		return err
	}
	err := r.Commit(h.Writer, command.ClusterUpdate{Key: key, Cluster: c})
	if errors.Is(err, registry.ErrServiceNotFound) {
		return request.Raised(http.StatusBadRequest, "service not found:"+key.Grouped)
	}
	return err
}

// setHealth is PUT /health: the health of an instance by hand, where nothing checks it.
// It is `ok` for an instance that is not there.
func (h *Clusters) setHealth(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	address, err := form.Address(r, r.Optional("clusterName", registry.DefaultCluster))
	if err != nil {
		return err
	}
	text := r.Optional("healthy", r.Optional("valid", ""))
	if text == "" {
		return request.Missing("healthy")
	}
	if err := form.CheckStoredTarget(r, key, address); err != nil {
		return err
	}
	if !form.Unprobed(h.Reader.Service(key), address.Cluster) {
		if err := h.CatchUp(r.Context()); err != nil {
			return err
		}
	}
	if !form.Unprobed(h.Reader.Service(key), address.Cluster) {
		return h.checked(key, address.Cluster)
	}
	address, err = spelling.Resolve(r, key, address)
	if err != nil {
		return err
	}
	healthy := request.IsTrue(text)
	err = r.Commit(h.Writer, command.Patch{Key: address.In(key), Healthy: &healthy})
	if errors.Is(err, registry.ErrInstanceNotFound) {
		return r.OK()
	}
	return err
}

// checked is why health cannot be set by hand.
func (h *Clusters) checked(key registry.ServiceKey, cluster string) error {
	service := h.Reader.Service(key)
	if service == nil {
		return registry.Invalid("serviceName", key.Grouped, "no such service")
	}
	if _, found := service.Cluster(cluster); !found {
		return registry.Invalid("clusterName", cluster, "no such cluster")
	}
	text := "health check is still working, service: " + key.Grouped
	return request.InNacos2(request.Illegal(text), http.StatusBadRequest, text+", cluster: "+cluster)
}

// healthServer is GET /health/server, a greeting with the number of services.
func (h *Clusters) healthServer(r *request.Context) error {
	services, _ := h.Reader.Counts()
	b := append(r.Buffer(), `{"msg":"Hello! I am Nacos-Naming and healthy! total services: raft `...)
	b = encode.AppendInt(b, int64(services))
	b = append(b, ", local port:"...)
	b = encode.AppendInt(b, int64(r.LocalPort()))
	return r.JSON(append(b, `"}`...))
}
