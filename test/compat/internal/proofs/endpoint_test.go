package proofs

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// endpointFollowsWithin covers two refreshes of the server list and a reconnect.
const endpointFollowsWithin = 90 * time.Second

// Java 2.5.1 and 3.1.1, with only the property `endpoint` set, register and get pushes after all three nodes were
// replaced. No address that they started with remains.
func TestEndpoint(t *testing.T) {
	sdks := []string{"java-2", "java-3"}
	agents := map[string]*agent.Agent{}
	for _, sdk := range sdks {
		agents[sdk] = startSDK(t, sdk)
		agents[sdk].AwaitConnection = true
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	c := startCluster(t)
	var backend atomic.Pointer[cluster.Node]
	backend.Store(c.Nodes[0])
	endpoint := startEndpoint(t, &backend)

	clients := map[string]*agent.Client{}
	for _, sdk := range sdks {
		client, err := agents[sdk].Open(ctx, "application", "endpoint="+endpoint, "")
		must(t, err)
		_, err = client.Subscribe(ctx, defaultGroup, sdk)
		must(t, err)
		must(t, endpointRegister(ctx, client, sdk, 80))
		endpointAwaitPush(ctx, t, client, sdk, 80)
		clients[sdk] = client
	}

	for _, old := range c.Nodes {
		successor, err := c.Spare(old.ID + "-new")
		must(t, err)
		must(t, c.Start(successor))
		must(t, c.Ready(successor))
		backend.Store(successor)
		endpointAwaitVoter(ctx, t, successor)
		must(t, c.Stop(old, syscall.SIGTERM))
		shellOf(c).must(t, "members remove "+old.ID+" --yes --addr "+successor.HTTP)
	}

	for _, sdk := range sdks {
		t.Run(sdk+" uses the new nodes", func(t *testing.T) {
			// Calls fail while the client looks for the new nodes.
			eventually(t, endpointFollowsWithin, func() error { return endpointRegister(ctx, clients[sdk], sdk, 81) })
			endpointAwaitPush(ctx, t, clients[sdk], sdk, 81)
		})
	}
}

// startEndpoint returns the host of a proxy. It passes on only the server list, so that no client can work through it.
func startEndpoint(t *testing.T, backend *atomic.Pointer[cluster.Node]) string {
	// The SDKs' port is fixed, so each run takes an address of its own.
	host := fmt.Sprintf("127.80.%d.%d", rand.IntN(256), 1+rand.IntN(254))
	listener, err := net.Listen("tcp", host+":8080")
	must(t, err)
	mux := http.NewServeMux()
	mux.Handle("/nacos/serverlist", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: backend.Load().HTTP})
	}})
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: mux}}
	server.Start()
	t.Cleanup(server.Close)
	return host
}

func endpointRegister(ctx context.Context, client *agent.Client, service string, port int) error {
	host := agent.Host{IP: "127.0.0.1", Port: port, Weight: 1, Healthy: true, Ephemeral: true}
	_, err := client.Register(ctx, defaultGroup, service, host)
	return err
}

func endpointAwaitPush(ctx context.Context, t *testing.T, client *agent.Client, service string, port int) {
	t.Helper()
	must(t, cluster.Poll(endpointFollowsWithin, "the subscription of "+service+" lacks the instance", func() bool {
		hosts, err := client.Cached(ctx, defaultGroup, service)
		return err == nil && slices.ContainsFunc(hosts, func(h agent.Host) bool { return h.Port == port })
	}))
}

func endpointAwaitVoter(ctx context.Context, t *testing.T, n *cluster.Node) {
	t.Helper()
	web := &http.Client{Timeout: 3 * time.Second}
	must(t, cluster.Poll(endpointFollowsWithin, n.ID+" does not vote", func() bool {
		var self struct {
			Data struct{ ExtendInfo struct{ Voter bool } }
		}
		body, err := harness.Fetch(ctx, web, http.MethodGet, "http://"+n.HTTP+"/nacos/v1/core/cluster/self", "")
		return err == nil && json.Unmarshal(body, &self) == nil && self.Data.ExtendInfo.Voter
	}))
}
