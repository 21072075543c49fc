package nacos

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Namespaces lists the namespaces, sorted by id. Manual marks those that an operator created.
// Clients can use others, which only Nacos 1 and 2 and r-nacos reveal.
func (c *Client) Namespaces(ctx context.Context) ([]apiv1.Namespace, error) {
	return c.namespaces(ctx, true)
}

// namespaces spends a request on each description that the list lacks, as that of Nacos 1 does, if described is set.
func (c *Client) namespaces(ctx context.Context, described bool) ([]apiv1.Namespace, error) {
	var declared []struct {
		Namespace, NamespaceShowName string
		NamespaceDesc                *string
	}
	if err := c.get(ctx, c.route("/console/namespaces", "/admin/core/namespace/list"), nil, &declared); err != nil {
		return nil, err
	}
	var used struct {
		V1 map[string][]string `json:"services"`
		V2 map[string][]string `json:"META-INF/services"`
	}
	if c.edition <= nacos2 {
		if err := c.get(ctx, "/v1/ns/service/names", nil, &used); err != nil && !IsRefusal(err) {
			return nil, err
		}
	}
	all := map[string]apiv1.Namespace{registry.DefaultNamespace: {ID: registry.DefaultNamespace}}
	for _, id := range slices.AppendSeq(slices.Collect(maps.Keys(used.V1)), maps.Keys(used.V2)) {
		id = cmp.Or(id, registry.DefaultNamespace)
		all[id] = apiv1.Namespace{ID: id}
	}
	for _, n := range declared {
		id := cmp.Or(n.Namespace, registry.DefaultNamespace)
		if described && n.NamespaceDesc == nil && c.edition <= nacos2 && id != registry.DefaultNamespace {
			if err := c.get(ctx, "/v1/console/namespaces", api.Query("show", "all", "namespaceId", id), &n); err != nil && !IsRefusal(err) {
				return nil, err
			}
		}
		spec := apiv1.NamespaceSpec{Name: n.NamespaceShowName, Description: *cmp.Or(n.NamespaceDesc, new(""))}
		all[id] = apiv1.Namespace{ID: id, NamespaceSpec: spec, Manual: id != registry.DefaultNamespace}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b apiv1.Namespace) int { return cmp.Compare(a.ID, b.ID) }), nil
}

// namespaceIDs returns scope or, if that is empty, the namespaces that the server reveals and those in more.
func (c *Client) namespaceIDs(ctx context.Context, scope, more []string) ([]string, error) {
	if len(scope) == 0 {
		all, err := c.namespaces(ctx, false)
		if err != nil {
			return nil, err
		}
		scope = slices.Clone(more)
		for _, n := range all {
			scope = append(scope, n.ID)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(scope))), nil
}

// Services lists the services of the namespaces in scope, sorted. An empty scope means all
// namespaces that the server reveals, and those in more.
func (c *Client) Services(ctx context.Context, scope []string, more ...string) ([]apiv1.ServiceKey, error) {
	ids, err := c.namespaceIDs(ctx, scope, more)
	if err != nil {
		return nil, err
	}
	var keys []apiv1.ServiceKey
	for _, id := range ids {
		path := c.route("/ns/catalog/services", "/admin/ns/service/list")
		params := api.Query("namespaceId", id, "withInstances", "false")
		rows, err := getAll[struct{ Name, GroupName string }](ctx, c, path, params)
		// rollcall allows ids that Nacos 2 and 3 refuse, and in which they have no services.
		if err != nil && !(hasStatus(err, http.StatusBadRequest) && slices.Contains(more, id)) {
			return nil, err
		}
		for _, row := range rows {
			keys = append(keys, apiv1.ServiceKey{Namespace: id, Group: row.GroupName, Service: row.Name})
		}
	}
	slices.SortFunc(keys, plan.CompareServices)
	return slices.Compact(keys), nil
}

func (c *Client) params(k apiv1.ServiceKey, pairs ...string) url.Values {
	params := with(api.Query("namespaceId", k.Namespace, "groupName", k.Group, "serviceName", k.Group+"@@"+k.Service), pairs...)
	if c.edition == nacos3 {
		params.Set("serviceName", k.Service)
	}
	return params
}

// settings reads a service and its clusters. One that does not exist has the defaults.
func (c *Client) settings(ctx context.Context, k apiv1.ServiceKey) (apiv1.Service, error) {
	path := c.route("/ns/catalog/service", "/admin/ns/service")
	if c.edition == rnacos {
		path = "/v1/ns/service"
	}
	var d detail
	if err := c.get(ctx, path, c.params(k), &d); err != nil && !isAbsent(err) {
		return apiv1.Service{}, err
	}
	if c.edition == rnacos { // it has no cluster settings, and reports made-up ones
		d.Clusters = nil
	}
	s := d.service(k)
	for i := range s.Clusters {
		// Nacos stores an expected code and accepts only 200, whereas rollcall compares it.
		if check := &s.Clusters[i].Checker; check.ExpectedCode != 0 && !c.rollcall.Load() {
			check.ExpectedCode = http.StatusOK
		}
	}
	return s, nil
}

// ChecksOff reports whether an operator has turned off the health checks of persistent instances.
func (c *Client) ChecksOff(ctx context.Context) (bool, error) {
	var switches struct{ HealthCheckEnabled *bool }
	err := c.get(ctx, c.route("/ns/operator/switches", "/admin/ns/ops/switches"), nil, &switches)
	return switches.HealthCheckEnabled != nil && !*switches.HealthCheckEnabled, err
}

// HidesEmptyClusters reports whether Service lacks the clusters that have no instance.
func (c *Client) HidesEmptyClusters() bool { return c.hasConnections() && !c.rollcall.Load() }

// Service reads the settings and all instances of a service, also the unhealthy ones and,
// except on r-nacos, the disabled ones. A service that does not exist is empty.
func (c *Client) Service(ctx context.Context, k apiv1.ServiceKey) (apiv1.Service, []plan.Instance, error) {
	s, err := c.settings(ctx, k)
	if err != nil {
		return s, nil, err
	}
	clusters := clusterNames(s)
	if c.edition == rnacos {
		clusters = []string{""} // all at once
	}
	var all List
	for _, name := range clusters {
		var hosts []host
		if params := c.params(k, "clusterName", name); c.edition == nacos3 {
			err = c.get(ctx, "/v3/admin/ns/instance/list", params, &hosts)
		} else {
			hosts, err = getAll[host](ctx, c, "/v1/ns/catalog/instances", params)
		}
		if err != nil && !isAbsent(err) {
			return s, nil, err
		}
		all.Hosts = append(all.Hosts, hosts...)
	}
	s.Instances = len(all.Hosts)
	return s, all.Instances(k), nil
}

func clusterNames(s apiv1.Service) (names []string) {
	for _, c := range s.Clusters {
		names = append(names, c.Name)
	}
	return names
}

// Discover asks for a service as a consumer does, without subscribing.
func (c *Client) Discover(ctx context.Context, k apiv1.ServiceKey) ([]plan.Instance, error) {
	var list List
	if c.edition != nacos3 {
		err := c.get(ctx, "/v1/ns/instance/list", c.params(k, "healthyOnly", "false"), &list)
		return list.Instances(k), err
	}
	s, err := c.settings(ctx, k) // Nacos 3.0 lists only the default cluster unless all are named
	if err != nil {
		return nil, err
	}
	params := c.params(k, "clusterName", strings.Join(clusterNames(s), ","))
	err = c.get(ctx, "/v3/client/ns/instance/list", params, &list.Hosts)
	return list.Instances(k), err
}

// Subscribed reports whether any client subscribes to a service.
func (c *Client) Subscribed(ctx context.Context, k apiv1.ServiceKey) (bool, error) {
	path := c.route("/ns/service/subscribers", "/admin/ns/service/subscribers")
	_, total, err := getPage[struct{}](ctx, c, path, c.params(k), 1, 1)
	return total > 0, err
}
