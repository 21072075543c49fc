package nacos

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Member asks one node of a Nacos cluster about its own clients. The routes that collect from all nodes
// leave out a node that does not respond, and do not say so.
type Member struct {
	Address string
	client  *Client
}

// only returns a client that never fails over. It shares the connections and the rate limit of c.
func (c *Client) only(base string) *Client {
	pinned := &Client{cfg: c.cfg, http: c.http, limiter: c.limiter, edition: c.edition}
	pinned.cfg.Bases = []string{base}
	if token := c.login.token.Load(); token != nil {
		pinned.login.token.Store(token)
	}
	return pinned
}

// Members lists all nodes, also those that are down.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	if c.edition == rnacos {
		return nil, errors.New("r-nacos does not list its clients over this API")
	}
	var nodes []struct{ Address string }
	if err := c.get(ctx, c.route("/core/cluster/nodes", "/admin/core/cluster/node/list"), nil, &nodes); err != nil {
		return nil, err
	}
	current := c.cfg.Bases[c.first.Load()]
	base, err := url.Parse(current)
	switch {
	case err != nil || len(nodes) == 0:
		return nil, cmp.Or(err, errors.New("the source lists no members"))
	case len(nodes) == 1:
		return []Member{{nodes[0].Address, c.only(current)}}, nil
	}
	named := c.namedMembers(ctx, len(nodes))
	var members []Member
	for _, node := range nodes {
		base.Host = node.Address
		members = append(members, Member{node.Address, c.only(cmp.Or(named[node.Address], base.String()))})
	}
	slices.SortFunc(members, func(a, b Member) int { return cmp.Compare(a.Address, b.Address) })
	return members, nil
}

// namedMembers maps the members' own addresses to the bases, if there is exactly one base for each. Otherwise
// a base may be a load balancer, and it is empty.
func (c *Client) namedMembers(ctx context.Context, members int) map[string]string {
	named := map[string]string{}
	for _, base := range c.cfg.Bases {
		var self struct{ Address string }
		if c.only(base).get(ctx, c.route("/core/cluster/self", "/admin/core/cluster/node/self"), nil, &self) == nil {
			named[self.Address] = base
		}
	}
	if len(named) != members || len(c.cfg.Bases) != members {
		return nil
	}
	return named
}

// HiddenServices lists the services that HTTP clients of Nacos 3 provide. Services lacks those in namespaces
// without a record, which other editions reveal.
func (c *Client) HiddenServices(ctx context.Context) (keys []apiv1.ServiceKey, err error) {
	if c.edition != nacos3 {
		return nil, nil
	}
	var ids []string
	if err := c.get(ctx, "/v3/admin/ns/client/list", nil, &ids); err != nil {
		return nil, err
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return !strings.Contains(id, "#") }) // IP:PORT#EPHEMERAL
	provided := make([][]struct{ NamespaceID, GroupName, ServiceName string }, len(ids))
	err = api.Each(ctx, ids, func(ctx context.Context, i int, id string) error {
		err := c.get(ctx, "/v3/admin/ns/client/publish/list", api.Query("clientId", id), &provided[i])
		if isNotFound(err) { // it has left since
			return nil
		}
		return err
	})
	for _, s := range slices.Concat(provided...) {
		keys = append(keys, apiv1.ServiceKey{Namespace: s.NamespaceID, Group: s.GroupName, Service: s.ServiceName})
	}
	return keys, err
}

// Connection is the gRPC connection of an SDK.
type Connection struct{ IP, App, Agent, Module string }

// Connections lists the SDKs that are connected to the member.
func (m Member) Connections(ctx context.Context) (all []Connection, err error) {
	if !m.client.hasConnections() {
		return nil, nil
	}
	var current map[string]struct {
		MetaInfo struct {
			ClientIP, RemoteIP, AppName, Version string
			Labels                               map[string]string
		}
	}
	path := "/v2/core/loader/current"
	if m.client.edition == nacos3 {
		path = "/v3/admin/core/loader/current"
	}
	err = m.client.get(ctx, path, nil, &current)
	for _, c := range current {
		if meta := c.MetaInfo; meta.Labels["source"] != "cluster" {
			all = append(all, Connection{cmp.Or(meta.ClientIP, meta.RemoteIP), meta.AppName, meta.Version, meta.Labels["module"]})
		}
	}
	return all, err
}

// Subscribers lists the gRPC and UDP subscribers of a service on the member. Nacos 2 adds those of all services
// whose names contain this one. They are left out if their own service is among known, and so is asked for too.
func (m Member) Subscribers(ctx context.Context, k apiv1.ServiceKey, known []apiv1.ServiceKey) (all []Connection, err error) {
	c := m.client
	found, err := getAll[struct{ IP, App, AppName, Agent, ServiceName string }](ctx, c,
		c.route("/ns/service/subscribers", "/admin/ns/service/subscribers"), c.params(k, "aggregation", "false"))
	for _, s := range found {
		own := k
		if own.Group, own.Service, _ = strings.Cut(s.ServiceName, "@@"); own != k && slices.Contains(known, own) {
			continue
		}
		all = append(all, Connection{IP: s.IP, App: cmp.Or(s.App, s.AppName), Agent: s.Agent})
	}
	return all, err
}

// Listeners lists the IP addresses that listen to a configuration on the member, by gRPC or long poll. Nacos
// samples for 200 ms before it responds.
func (m Member) Listeners(ctx context.Context, k apiv1.ConfigKey) (ips []string, err error) {
	var found struct{ LisentersGroupkeyStatus, ListenersStatus map[string]string }
	c := m.client
	path := c.route("/cs/communication/configWatchers", "/admin/cs/config/listener")
	if err := c.get(ctx, path, c.configParams(k, "aggregation", "false"), &found); err != nil {
		return nil, err
	}
	if found.LisentersGroupkeyStatus == nil && found.ListenersStatus == nil {
		return nil, &Error{path, http.StatusOK, "not a list of listeners"}
	}
	return slices.AppendSeq(slices.Collect(maps.Keys(found.LisentersGroupkeyStatus)), maps.Keys(found.ListenersStatus)), nil
}
