package client_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestRegistrar_WaitsForConsumersAndThenDrains(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, servers := startNodes(t, nil)
		provider, err := client.New(client.Options{Servers: servers})
		if err != nil {
			t.Fatal(err)
		}
		defer provider.Close(context.Background())
		r, err := client.NewRegistrar(provider, client.RegistrarOptions{
			Registrations: []client.Registration{steady("shop", 1)}, Wait: 5 * time.Second, Drain: time.Second,
		})
		if err != nil {
			t.Fatal(err)
		}
		consumer := grpcclient.Dial(t, c.Members()[2].Node.GRPC().Addr().String())
		consumer.Subscribe("shop", "")
		stop := func(deaf bool) (time.Duration, error) {
			if err := r.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			consumer.Deaf(deaf)
			began := time.Now()
			err := r.Stop(t.Context())
			return time.Since(began).Truncate(time.Second), err
		}
		if took, err := stop(false); err != nil || took != time.Second {
			t.Errorf("with a consumer that acknowledges: %v after %v", err, took)
		}
		if took, err := stop(true); !errors.Is(err, client.ErrBehind) || !strings.Contains(err.Error(), "no_acknowledgement") || took != 6*time.Second {
			t.Errorf("with one that does not: %v after %v", err, took)
		}
	})
}

func TestAwaitRemoval(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, servers := startNodes(t, nil)
		provider, err := client.New(client.Options{Servers: servers})
		if err != nil {
			t.Fatal(err)
		}
		defer provider.Close(context.Background())
		offers := []client.Registration{steady("shop", 1), steady("tax", 1)}
		keys := []client.Key{offers[0].Key(), offers[1].Key()}
		r, err := client.NewRegistrar(provider, client.RegistrarOptions{Registrations: offers, Wait: time.Minute, WaitForRemoval: true})
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		grpcclient.Dial(t, c.Members()[2].Node.GRPC().Addr().String()).Subscribe("tax", "")
		began := time.Now()
		if _, err := provider.AwaitRemoval(t.Context(), keys); !errors.Is(err, client.ErrBehind) || !strings.Contains(err.Error(), "of tax is available") {
			t.Errorf("while they are registered: %v", err)
		}
		if err := r.Stop(t.Context()); !errors.Is(err, client.ErrBehind) || !strings.Contains(err.Error(), "ignores an empty list") {
			t.Errorf("with a consumer that keeps its list: %v", err)
		}
		result, err := provider.AwaitRemoval(t.Context(), keys, "agent=Nacos-Go-Client")
		if err != nil || result.LeftOut != 1 || !strings.Contains(strings.Join(result.Notes, " "), "Nacos-Go-Client:v2.3.5") || time.Since(began) > time.Second {
			t.Errorf("without it: %+v, %v after %v", result, err, time.Since(began))
		}
	})
}

func TestAwaitConsumers_SeesWhatThisClientHolds(t *testing.T) {
	for _, protocol := range []client.Protocol{client.HTTP, client.GRPC} {
		memnet.Test(t, func(t *testing.T) {
			nodes, servers := startNodes(t, nil)
			ports := targetOf(nodes).grpc
			open := func() *client.Client {
				c, err := client.New(client.Options{Servers: servers, Protocol: protocol, GRPCAddr: func(hostPort string) string { return ports[hostPort] }})
				if err != nil {
					t.Fatal(err)
				}
				return c
			}
			provider, consumer, shop := open(), open(), client.ServiceName{Name: "shop"}
			defer provider.Close(context.Background())
			service, err := consumer.Follow(t.Context(), shop)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			change := func(port int) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				if err := errors.Join(provider.Register(ctx, steady("shop", port)), provider.AwaitConsumers(ctx, shop)); err != nil {
					t.Fatal(protocol, err)
				}
			}
			for port := 1; port <= longform.Either(6, 20); port++ {
				if change(port); len(service.Snapshot().Healthy()) != port {
					t.Fatalf("%s: after the wait it has %d of %d", protocol, len(service.Snapshot().Healthy()), port)
				}
			}
			if err := consumer.Close(t.Context()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second) // a closed connection counts for as long as its client may need to reconnect
			change(21)
		})
	}
}

// slowLists is a network on which a request for a list takes 50 ms.
type slowLists struct{}

func (slowLists) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasSuffix(r.URL.Path, "/instance/list") {
		time.Sleep(50 * time.Millisecond)
	}
	return memnet.Client().Transport.RoundTrip(r)
}

func TestAwaitConsumers_LeavesAWatchTimeToFetchItsList(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, servers := startNodes(t, nil)
		c, err := client.New(client.Options{Servers: servers, Protocol: client.HTTP, Transport: slowLists{}})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.Background())
		shop := client.ServiceName{Name: "shop"}
		service, err := c.Follow(t.Context(), shop)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		err = errors.Join(c.Register(t.Context(), steady("shop", 1)), c.AwaitConsumers(t.Context(), shop))
		if held := service.Snapshot().Healthy(); err != nil || len(held) != 1 {
			t.Errorf("after the wait it has %v: %v", held, err)
		}
	})
}

// withoutWatches is a proxy that fails watches while it is broken.
type withoutWatches struct{ broken atomic.Bool }

func (p *withoutWatches) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.broken.Load() && strings.HasSuffix(r.URL.Path, "/watch") {
		return &http.Response{StatusCode: http.StatusBadGateway, Body: http.NoBody}, nil
	}
	return memnet.Client().Transport.RoundTrip(r)
}

func TestAwaitConsumers_SeesAClientWhoseWatchDoesNotOpen(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, servers := startNodes(t, cluster.Idle)
		proxy, shop := new(withoutWatches), client.ServiceName{Name: "shop"}
		proxy.broken.Store(true)
		c, err := client.New(client.Options{Servers: servers, Transport: proxy})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.Background())
		service, err := c.Follow(t.Context(), shop)
		if err != nil {
			t.Fatal(err)
		}
		for port := 1; port <= 2; port++ {
			time.Sleep(41 * time.Second) // in the second round the watch has opened, and the polls are still remembered
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			err := errors.Join(c.Register(ctx, steady("shop", port)), c.AwaitConsumers(ctx, shop))
			cancel()
			if time.Sleep(time.Millisecond); err != nil || len(service.Snapshot().Healthy()) != port {
				t.Fatalf("after the wait it has %d of %d: %v", len(service.Snapshot().Healthy()), port, err)
			}
			proxy.broken.Store(false)
		}
	})
}

func TestAwaitConsumers_ForgetsThePollsBeforeAWatch(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, servers := startNodes(t, nil)
		proxy, shop := new(withoutWatches), client.ServiceName{Name: "shop"}
		proxy.broken.Store(true)
		c, err := client.New(client.Options{Servers: servers, Protocol: client.HTTP, Transport: proxy})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.Background())
		service, err := c.Follow(t.Context(), shop)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond) // one node gets a poll
		proxy.broken.Store(false)
		time.Sleep(time.Second)
		for port := 1; port <= 4; port++ {
			if port == 4 { // nor do they count after the watch
				service.Close()
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			err := errors.Join(c.Register(ctx, steady("shop", port)), c.AwaitConsumers(ctx, shop))
			cancel()
			if err != nil {
				t.Fatalf("change %d: %v", port, err)
			}
		}
	})
}

func TestAwaitConsumers_GivesAConsumerTheWholeTimeoutToReconnect(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes, servers := startNodes(t, nil)
		c, err := client.New(client.Options{Servers: servers})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(context.Background())
		python := grpcclient.Open(t, nodes.Leader().Node.GRPC().Addr().String(), nil)
		python.SetUp(`{"clientVersion":"Nacos-Python-Client:v2.0.11","labels":{"module":"naming"}}`)
		python.Subscribe("shop", "")
		time.Sleep(time.Second)
		python.Close()
		began := time.Now()
		err = errors.Join(c.Register(t.Context(), steady("shop", 1)), c.AwaitConsumers(t.Context(), client.ServiceName{Name: "shop"}))
		if took := time.Since(began); err != nil || took < 10*time.Second {
			t.Errorf("the wait ended after %v of virtual time: %v", took, err)
		}
	})
}
