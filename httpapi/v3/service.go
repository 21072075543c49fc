package v3

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Services answer the admin routes of services, clusters and health.
type Services struct {
	V2 *v2.Services
	// ReadTimeout bounds how long names are matched against a pattern.
	ReadTimeout time.Duration
}

// Routes are the routes of services, clusters and health.
func (h *Services) Routes() []request.Route {
	const service = adminPath + "/service"
	return []request.Route{
		request.Post(service, request.Write, ofService(h.V2.Create, checkMetadata, checkSelector)),
		request.Put(service, request.Write, ofService(h.V2.Update, checkMetadata, checkSelector)),
		request.Delete(service, request.Write, ofService(h.V2.Delete)),
		request.Get(service, request.Reads, ofService(h.detail)),
		request.Get(service+"/list", request.Scans, h.list),
		request.Get(service+"/selector/types", request.Shared, selectorTypes),
		request.Put(adminPath+"/cluster", request.Write,
			ofService(h.updateCluster, checkCluster, port("checkPort"), checkMetadata)),
		request.Put(adminPath+"/health/instance", request.Write, ofInstance(h.V2.SetHealth)),
		request.Get(adminPath+"/health/checkers", request.Shared, checkerTypes),
	}
}

// checkSelector refuses a selector that is no JSON object of a known type.
func checkSelector(r *request.Context) error {
	if _, err := form.ParseSelector(r.Optional("selector", "")); errors.Is(err, registry.ErrInvalid) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeSelector, "not match any type of selector!")
	}
	return nil
}

func selectorTypes(r *request.Context) error {
	return envelope.Data(r, []string{registry.SelectorLabel, registry.SelectorNone})
}

func checkerTypes(r *request.Context) error { return envelope.Data(r, encode.CheckerTypes()) }

func (h *Services) detail(r *request.Context, key registry.ServiceKey) error {
	service := h.V2.Reader.Service(key)
	if service == nil {
		return v2.NoService(key)
	}
	return envelope.Data(r, withSettings(request.Redacted(r, service)))
}

// list is a page of a namespace's services, sorted, with their counts or their instances.
func (h *Services) list(r *request.Context) error {
	page, badPage := readPage(r)
	withInstances, badFlag := r.BoundFlag("withInstances")
	if err := cmp.Or(checkNamespace(r), badFlag, badPage); err != nil {
		return err
	}
	services, err := h.matching(r)
	if err != nil {
		return err
	}
	if !withInstances {
		return envelope.Data(r, fill(page, services, summaryOf))
	}
	page = fill(page, services, withHosts)
	page.Pages = page.Total/page.size + 1 // how Nacos 3.0.3 counts here
	return envelope.Data(r, page)
}

// matching returns the services of the namespace that pass the request's filters.
func (h *Services) matching(r *request.Context) ([]*registry.Service, error) {
	name, badName := form.CompilePattern(r, "serviceNameParam", h.ReadTimeout)
	group, badGroup := form.CompilePattern(r, "groupNameParam", h.ReadTimeout)
	skipEmpty, badFlag := r.BoundFlag("ignoreEmptyService")
	if err := cmp.Or(badName, badGroup, badFlag); err != nil {
		return nil, err
	}
	var kept []*registry.Service
	for _, s := range h.V2.Reader.Services(form.Namespace(r)) {
		if name.Matches(s.Key.FullName()) && group.Matches(s.Key.Group()) && (s.Len() > 0 || !skipEmpty) {
			kept = append(kept, s)
		}
	}
	return kept, cmp.Or(name.Err(), group.Err())
}

// updateCluster sets the probe and the metadata of a cluster, which need not have instances.
func (h *Services) updateCluster(r *request.Context, key registry.ServiceKey) error {
	cluster, err := readCluster(r)
	if err != nil {
		return err
	}
	err = envelope.Commit(r, h.V2.Writer, command.ClusterUpdate{Key: key, Cluster: cluster})
	if errors.Is(err, registry.ErrServiceNotFound) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeServer,
			"service not found groupName: "+key.Group()+",serviceName: "+key.FullName())
	}
	return err
}

func readCluster(r *request.Context) (registry.Cluster, error) {
	c := registry.Cluster{Name: r.Optional("clusterName", "")}
	var badPort, badFlag, badChecker, badMetadata error
	c.CheckPort, badPort = form.CheckPort(r)
	c.UseInstancePort, badFlag = r.BoundFlag("useInstancePort4Check")
	c.Checker, badChecker = form.ParseChecker(r.Optional("healthChecker", ""))
	c.Metadata, badMetadata = v2.ReadMetadata(r)
	if strings.EqualFold(c.Checker.Type, registry.CheckNone) {
		c.Checker.Type = registry.CheckNone
	}
	return c, cmp.Or(
		require(r, "String", "clusterName"), require(r, "Integer", "checkPort"),
		require(r, "Boolean", "useInstancePort4Check"), require(r, "String", "healthChecker"),
		badPort, badFlag, badChecker, badMetadata, registry.ValidateClusterSettings(c))
}
