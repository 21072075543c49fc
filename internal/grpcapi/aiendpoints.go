package grpcapi

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/connstate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The values of `type` in requests about endpoints.
const registerEndpoint, deregisterEndpoint, registerEndpoints = "registerEndpoint", "deregisterEndpoint", "batchRegisterEndpoint"

func (c aiCall) place(p airegistry.Placement) error {
	for i := range p.Specs {
		p.Specs[i].App = c.app()
	}
	return c.publish(publish.Change{Service: p.Service, Specs: p.Specs, Batch: c.Type == registerEndpoints})
}

func (c aiCall) serverEndpoint() (*payload.Payload, error) {
	namespace := cmp.Or(c.NamespaceID, registry.DefaultNamespace)
	switch c.Type {
	case registerEndpoint:
		p, err := c.access.PlaceServer(c.ctx, c.McpName, airegistry.Endpoint{Address: c.Address, Port: c.Port, Version: c.Version})
		if err != nil {
			return nil, err
		}
		if err = c.place(p); err == nil || !publish.Permanent(err) && !lacksMemory(err) { // after a timeout the node goes on trying
			c.conn.State().AddEndpoint(connstate.Endpoint{Namespace: namespace, Name: c.McpName, Service: p.Service, Address: p.Specs[0].Address})
		}
		return c.done("type", c.Type), err
	case deregisterEndpoint:
		return c.done("type", c.Type), c.withdrawServer(namespace)
	}
	return nil, badType(message.Text(c.Type))
}

func (c aiCall) withdrawServer(namespace string) error {
	holders, err := c.access.Holders(c.ctx, c.McpName, airegistry.Endpoint{Address: c.Address, Port: c.Port})
	if err != nil {
		return err
	}
	all := slices.DeleteFunc(c.conn.State().Endpoints(), func(e connstate.Endpoint) bool { return e.Namespace != namespace || e.Name != c.McpName })
	if len(all) == 0 { // the client has reconnected, and its old session still has the endpoint
		for _, p := range holders {
			all = append(all, connstate.Endpoint{Service: p.Service, Address: p.Specs[0].Address})
		}
	}
	for _, e := range all {
		shared := slices.ContainsFunc(c.conn.State().Endpoints(), func(other connstate.Endpoint) bool { return other != e && other.Service == e.Service })
		if !shared {
			if err := c.publish(publish.Change{Service: e.Service, Withdrawn: []registry.Address{e.Address}}); err != nil {
				return err
			}
		}
		c.conn.State().RemoveEndpoint(e)
	}
	return nil
}

func (c aiCall) agentEndpoints() (*payload.Payload, error) {
	if c.Endpoint != nil {
		c.Endpoints = []airegistry.Endpoint{*c.Endpoint}
	}
	p, err := c.access.PlaceAgent(c.AgentName, c.Endpoints)
	switch {
	case err != nil:
	case c.Type == registerEndpoint, c.Type == registerEndpoints:
		err = c.place(p)
	case c.Type == deregisterEndpoint:
		err = c.publish(publish.Change{Service: p.Service, Withdrawn: []registry.Address{p.Specs[0].Address}, Batch: true})
	default:
		err = badType(message.Text(c.Type))
	}
	return c.done("type", c.Type), err
}
