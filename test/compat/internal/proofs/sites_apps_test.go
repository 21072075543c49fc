package proofs

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// siteService has one provider in each site that runs it. host is the last byte of that provider's address.
type siteService struct {
	namespace, name string
	host            int
}

func (s *site) address(service siteService) string { return fmt.Sprint(s.network, ".", service.host) }

func (s *site) client(ctx context.Context, t *testing.T, role, namespace string) *agent.Client {
	name := role + "-" + namespace
	if s.clients[name] == nil {
		client, err := s.agent.OpenIn(ctx, name, s.Servers(), namespace, agent.Account{User: "admin", Password: sitesPassword})
		must(t, err)
		s.clients[name] = client
	}
	return s.clients[name]
}

func (s *site) provide(ctx context.Context, t *testing.T, service siteService) {
	host := agent.Host{IP: s.address(service), Port: 8080, Weight: 1, Healthy: true, Ephemeral: true}
	_, err := s.client(ctx, t, "provider", service.namespace).Register(ctx, defaultGroup, service.name, host)
	must(t, err)
}

// siteConsumer is a subscription of the Java SDK.
type siteConsumer struct {
	siteService
	site      *site
	client    *agent.Client
	callbacks *agent.Feed
}

// consume returns when the subscription holds the provider of a site.
func (s *site) consume(ctx context.Context, t *testing.T, service siteService, from *site) siteConsumer {
	client := s.client(ctx, t, "consumer", service.namespace)
	callbacks, err := client.Subscribe(ctx, defaultGroup, service.name)
	must(t, err)
	c := siteConsumer{siteService: service, site: s, client: client, callbacks: callbacks}
	c.await(ctx, t, from)
	return c
}

// holds returns an error unless the SDK's list has exactly the providers of some sites now.
func (c siteConsumer) holds(ctx context.Context, sites ...*site) error {
	hosts, err := c.client.Cached(ctx, defaultGroup, c.name)
	if err != nil {
		return err
	}
	var got, want []string
	for _, h := range hosts {
		got = append(got, h.IP)
	}
	for _, s := range sites {
		want = append(want, s.address(c.siteService))
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the consumer of %s/%s in %s holds %v, want %v", c.namespace, c.name, c.site.name, got, want)
	}
	return nil
}

func (c siteConsumer) await(ctx context.Context, t *testing.T, sites ...*site) {
	t.Helper()
	eventually(t, sitesPatience, func() error { return c.holds(ctx, sites...) })
}
