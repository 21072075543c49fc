package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const group = "DEFAULT_GROUP"

// service has one provider in each site that runs it. host is the last byte of that provider's address.
type service struct {
	namespace, name string
	host            int
}

func (s *site) address(svc service) string { return fmt.Sprint(s.network, ".", svc.host) }

func (s *site) client(ctx context.Context, role, namespace string) (c *agent.Client, err error) {
	name := role + "-" + namespace
	if s.clients[name] == nil {
		s.clients[name], err = s.agent.OpenIn(ctx, name, s.Servers(), namespace, agent.Account{User: "admin", Password: password})
	}
	return s.clients[name], err
}

func (s *site) provide(ctx context.Context, svc service) error {
	c, err := s.client(ctx, "provider", svc.namespace)
	if err != nil {
		return err
	}
	_, err = c.Register(ctx, group, svc.name, agent.Host{IP: s.address(svc), Port: 8080, Weight: 1, Healthy: true, Ephemeral: true})
	return err
}

// consumer is a subscription of the Java SDK.
type consumer struct {
	service
	site      *site
	client    *agent.Client
	callbacks *agent.Feed
}

// consume returns when the subscription holds the provider of a site.
func (s *site) consume(ctx context.Context, svc service, from *site) (c consumer, err error) {
	c = consumer{service: svc, site: s}
	c.client, err = s.client(ctx, "consumer", svc.namespace)
	if err != nil {
		return c, err
	}
	c.callbacks, err = c.client.Subscribe(ctx, group, svc.name)
	if err != nil {
		return c, err
	}
	return c, c.comesToHold(ctx, from)
}

// holds fails unless the SDK's list has exactly the providers of some sites now.
func (c consumer) holds(ctx context.Context, sites ...*site) error {
	hosts, err := c.client.Cached(ctx, group, c.name)
	if err != nil {
		return err
	}
	var got, want []string
	for _, h := range hosts {
		got = append(got, h.IP)
	}
	for _, s := range sites {
		want = append(want, s.address(c.service))
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the consumer of %s/%s in %s holds %v, not %v", c.namespace, c.name, c.site.name, got, want)
	}
	return nil
}

func (c consumer) comesToHold(ctx context.Context, sites ...*site) (last error) {
	_ = cluster.Poll(within, c.name, func() bool { // last has the cause
		last = c.holds(ctx, sites...)
		return last == nil
	})
	return last
}
