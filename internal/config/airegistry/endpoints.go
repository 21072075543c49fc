package airegistry

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Endpoint is an address at which a client serves a version, as gRPC requests spell it. An MCP server has only the first three fields.
type Endpoint struct {
	Address, Version string
	Port             int

	Transport, Protocol, Path, Query, ProtocolVersion, Tenant string
	SupportTLS                                                bool
}

// Placement is the ephemeral instances that a connection is to have in a service.
type Placement struct {
	Service registry.ServiceKey
	Specs   []registry.Spec
}

// Holders are the services of an MCP server's versions that have an ephemeral instance at the endpoint's address, and
// that the caller may write. It fails only without the permission for the name, or without memory.
func (a Access) Holders(ctx context.Context, name string, e Endpoint) (all []Placement, _ error) {
	if name == "" {
		return nil, missing("mcpName")
	} else if err := a.permit(name, true); err != nil {
		return nil, err
	}
	view, unavailable := a.registry.store.Local(ctx)
	spec, bad := instance(e.Address, e.Port, nil)
	if unavailable != nil || bad != nil {
		return nil, nil
	}
	s := snapshot{a, view}
	x, err := s.serverNamed(name)
	if x == nil {
		return nil, err
	}
	for _, version := range x.selected("") {
		server, err := serverForm.of(s, s.key(serverPart, x.id, version)) // a damaged one refers to nothing
		if err != nil {
			return nil, err
		}
		key, _ := s.serviceOf(endpointReference(server))
		service := a.registry.services.Service(key)
		if service == nil || slices.ContainsFunc(all, func(p Placement) bool { return p.Service == key }) {
			continue
		}
		if in := service.Instance(spec.Address); in != nil && in.Ephemeral && s.permitService(name, key, true) == nil {
			all = append(all, Placement{key, []registry.Spec{spec}})
		}
	}
	return all, nil
}

// PlaceServer says where an endpoint of an MCP server goes: into the service that its version refers to. It reads
// a confirmed state, since the endpoint stays where it is put.
func (a Access) PlaceServer(ctx context.Context, name string, e Endpoint) (none Placement, _ error) {
	view, err := a.registry.store.Confirmed(ctx)
	if err != nil {
		return none, err
	}
	s := snapshot{a, view}
	x, err := s.server(Ref{Name: name}, true)
	if err != nil {
		return none, err
	}
	version, err := x.resolve(e.Version)
	if err != nil {
		return none, err
	}
	server, err := s.description(x, version)
	if err != nil {
		return none, err
	}
	key, ok := s.serviceOf(endpointReference(server))
	if !ok {
		return none, notFound(CodeNoService, "version %q of MCP server %q refers to no service that could take an endpoint", version, name)
	}
	spec, err := instance(e.Address, e.Port, []registry.Pair{{Key: "_mcp_server_version", Value: e.Version}})
	spec.Ephemeral = true
	return Placement{key, []registry.Spec{spec}}, cmp.Or(s.permitService(name, key, true), err)
}

// endpointReference is the serviceRef, except for a plain HTTP service: there it is the gateway that registers.
func endpointReference(server Object) Object {
	remote := server.object("remoteServerConfig")
	if server.text("protocol") != "http" {
		return remote.object("serviceRef")
	}
	fronts, _ := remote.objects("frontEndpointConfigList", maxFronts)
	if i := slices.IndexFunc(fronts, func(front Object) bool { return strings.EqualFold(front.text("endpointType"), "REF") }); i >= 0 {
		return fronts[i].object("endpointData")
	}
	return nil
}

func (a Access) agentService(name, version string) registry.ServiceKey {
	return registry.ServiceKey{Namespace: a.namespace, Grouped: "agent-endpoints@@" + agentID(name) + "::" + escapeVersion(version, "%", "+")}
}

func agentKey(field string) string { return "__nacos.agent.endpoint." + field + "__" }

// PlaceAgent says where some endpoints of one version of an agent go. Its card need not exist yet.
func (a Access) PlaceAgent(name string, endpoints []Endpoint) (p Placement, _ error) {
	switch {
	case name == "":
		return p, missing("agentName")
	case len(endpoints) == 0:
		return p, missing("endpoint")
	}
	version := endpoints[0].Version
	if err := cmp.Or(a.permit(name, true), checkAgentName(name), checkAgentVersion(version)); err != nil {
		return p, err
	}
	p.Service = a.agentService(name, version)
	// An address is one instance in each cluster, so further transports on one port go into further clusters.
	// The order makes that the same after every reconnect.
	endpoints = slices.Compact(slices.SortedFunc(slices.Values(endpoints), func(a, b Endpoint) int {
		return cmp.Or(cmp.Compare(a.Address, b.Address), cmp.Compare(a.Port, b.Port), cmp.Compare(a.Transport, b.Transport), cmp.Compare(a.Path, b.Path))
	}))
	earlier := map[registry.Address]int{}
	for _, e := range endpoints {
		if e.Version != version {
			return p, invalid("the endpoints of a batch must have one version")
		}
		spec, err := instance(e.Address, e.Port, []registry.Pair{
			{Key: agentKey("path"), Value: e.Path}, {Key: agentKey("transport"), Value: e.Transport},
			{Key: agentKey("supportTls"), Value: strconv.FormatBool(e.SupportTLS)}, {Key: agentKey("protocol"), Value: e.Protocol},
			{Key: agentKey("query"), Value: e.Query}, {Key: agentKey("protocolVersion"), Value: e.ProtocolVersion}, {Key: agentKey("tenant"), Value: e.Tenant},
		})
		if err != nil {
			return p, err
		}
		n := earlier[spec.Address]
		if earlier[spec.Address]++; n > 0 {
			spec.Cluster += "-" + strconv.Itoa(n)
		}
		spec.Ephemeral = true
		p.Specs = append(p.Specs, spec)
	}
	return p, registry.ValidateServiceKey(p.Service)
}
