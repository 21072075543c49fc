package main

import (
	"context"
	"errors"
	"sync"

	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client/naming_grpc"
	"github.com/nacos-group/nacos-sdk-go/v2/common/http_agent"
	"github.com/nacos-group/nacos-sdk-go/v2/common/nacos_server"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
)

// crowd registers each host over a connection of its own; a repeated request reuses the connections.
// They are the SDK's gRPC clients, which reconnect and redo, without its HTTP half: that binds one of a
// thousand fixed UDP ports, and would leave none for other tests on the machine.
func (c *client) crowd(r request) error {
	var wg sync.WaitGroup
	errs := make([]error, len(r.Hosts))
	for i, h := range r.Hosts {
		wg.Go(func() {
			member, err := c.member(h.IP)
			if err == nil {
				err = done(member.RegisterInstance(r.Service, r.Group, model.Instance{
					Ip: h.IP, Port: h.Port, Weight: h.Weight, Enable: true, Healthy: true, Ephemeral: true}))
			}
			errs[i] = err
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (c *client) member(ip string) (*naming_grpc.NamingGrpcProxy, error) {
	if known, found := c.members.Load(ip); found {
		return known.(*naming_grpc.NamingGrpcProxy), nil
	}
	ctx, config := context.Background(), *c.params.ClientConfig
	servers, err := nacos_server.NewNacosServer(ctx, c.params.ServerConfigs, config, &http_agent.HttpAgent{},
		callTimeout, "", nil)
	if err != nil {
		return nil, err
	}
	member, err := naming_grpc.NewNamingGrpcProxy(ctx, config, servers, nil) // no cache: it never subscribes
	if err == nil {
		c.members.Store(ip, member)
	}
	return member, err
}

// close closes the client and its crowd.
func (c *client) close() {
	c.naming.CloseClient()
	for _, member := range c.members.Range {
		member.(*naming_grpc.NamingGrpcProxy).CloseClient()
	}
}
