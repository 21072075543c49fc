// Package console answers the routes that the console of Nacos 1 uses: the catalog of
// services and the namespaces. It starts no goroutines.
package console

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// Catalog answers the routes of the console of Nacos about services.
type Catalog struct {
	// Reader reads the state of this node.
	Reader CatalogReader
	// LastBeats are when leases were last renewed, in milliseconds since 1970 and 0 where that
	// cannot be told. It may wait for other nodes.
	LastBeats func(context.Context, []registry.LeaseRef) []int64
	// ProbeTimes are how long the probes of a service take, by cluster; otherwise as LastBeats.
	ProbeTimes func(context.Context, registry.ServiceKey) map[string]report.ProbeTimes
	// ReadTimeout bounds how long names are matched against a pattern.
	ReadTimeout time.Duration
}

// CatalogReader reads the services of this node, which are immutable. It is safe for
// concurrent use and does not block.
type CatalogReader interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Services are the services of a namespace in the order of their grouped names.
	Services(namespace string) []*registry.Service
}

// Routes are the routes of the console of Nacos.
func (h *Catalog) Routes() []request.Route {
	return []request.Route{
		request.Get(request.NamingPrefix+"/catalog/service", request.Reads, h.catalogService),
		request.Get(request.NamingPrefix+"/catalog/services", request.Scans, h.catalogServices),
		request.Get(request.NamingPrefix+"/catalog/instances", request.Reads, h.catalogInstances),
		request.Get(request.NamingPrefix+"/catalog/rt/service", request.Reads, h.catalogTimes),
	}
}

// catalogService is GET /catalog/service: what Nacos' console shows of a service.
func (h *Catalog) catalogService(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return request.Raised(http.StatusNotFound, "service "+request.Shorten(key.Grouped)+" is not found!")
	}
	return request.Answer(r, detailOf(request.Redacted(r, service), r.V1Compat2))
}

// catalogServices is GET /catalog/services: a page of services with their numbers, or
// with their instances.
func (h *Catalog) catalogServices(r *request.Context) error {
	pageNo, pageSize, err := form.Page(r)
	if err != nil {
		return err
	}
	withInstances, err := r.BoundFlag("withInstances")
	if err != nil {
		return err
	}
	services, err := h.catalogMatches(r)
	if err != nil {
		return err
	}
	if withInstances && !r.V1Compat2 {
		pageNo++ // Nacos 1.4 counts from 0 here
	}
	total := len(services)
	if pageSize < total {
		from, to, err := form.PageOf(total, pageNo, pageSize)
		if err != nil {
			return err
		}
		services = services[from:to]
	}
	if withInstances {
		return request.Answer(r, hostsOf(services, r.V1Compat2))
	}
	if len(services) == 0 && !r.V1Compat2 {
		total = 0
	}
	return request.Answer(r, servicePage{rowsOf(services, r.V1Compat2), total})
}

// catalogMatches are the services of the namespace that pass all filters of the request.
func (h *Catalog) catalogMatches(r *request.Context) ([]*registry.Service, error) {
	name, err := form.CompilePattern(r, "serviceNameParam", h.ReadTimeout)
	if err != nil {
		return nil, err
	}
	group, err := form.CompilePattern(r, "groupNameParam", h.ReadTimeout)
	if err != nil {
		return nil, err
	}
	hasIPCount, err := r.BoundFlag("hasIpCount")
	if err != nil {
		return nil, err
	}
	instance := r.Optional("instance", "")
	var kept []*registry.Service
	for _, service := range h.Reader.Services(form.Namespace(r)) {
		if !name.Matches(service.Key.Name()) || !group.Matches(service.Key.Group()) ||
			hasIPCount && service.Len() == 0 || instance != "" && !hasInstance(service, instance) {
			continue
		}
		kept = append(kept, service)
	}
	return kept, cmp.Or(name.Err(), group.Err())
}

// hasInstance tells whether the service has an instance with the ip, or `ip:port`.
func hasInstance(service *registry.Service, address string) bool {
	ip, port, _ := strings.CutLast(address, ":")
	for _, in := range service.Instances() {
		if ipaddr.Same(in.IP, address) || ipaddr.Same(in.IP, ip) && strconv.Itoa(int(in.Port)) == port {
			return true
		}
	}
	return false
}
