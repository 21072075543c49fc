// Command endpoint replaces every node of a cluster under Java clients that have only the property
// `endpoint`. No address that they started with remains. Its arguments are agents, as KIND=COMMAND.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	group = "DEFAULT_GROUP"
	// followWithin covers two refreshes of the server list and a reconnect.
	followWithin = 90 * time.Second
)

func main() {
	binary := flag.String("rollcall", "", "the rollcall `binary`")
	dir := flag.String("dir", "", "a `directory` for data and logs")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	err := run(ctx, *binary, *dir, flag.Args())
	cancel()
	if err != nil {
		fmt.Println("FAIL:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, binary, dir string, agents []string) error {
	c, err := cluster.New(binary, dir)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.StartAll(); err != nil {
		return err
	}
	var backend atomic.Pointer[cluster.Node]
	backend.Store(c.Nodes[0])
	host := fmt.Sprintf("127.80.%d.%d", rand.IntN(256), 1+rand.IntN(254)) // the port is fixed
	balancer, err := forward(host+":8080", &backend)
	if err != nil {
		return err
	}
	defer balancer.Close()
	clients := map[string]*agent.Client{}
	for _, argument := range agents {
		kind, command, _ := strings.Cut(argument, "=")
		a, err := agent.Start(ctx, kind, command, filepath.Join(dir, kind))
		if err != nil {
			return err
		}
		defer a.Kill()
		if clients[kind], err = connect(ctx, a, kind, host); err != nil {
			return fmt.Errorf("%s: %w", kind, err)
		}
	}
	for _, old := range c.Nodes {
		if err := replace(c, old, &backend); err != nil {
			return err
		}
	}
	replaced := time.Now()
	for kind, client := range clients {
		if err := roundTrip(ctx, client, kind, 81, true); err != nil {
			return fmt.Errorf("%s after the replacement: %w", kind, err)
		}
		fmt.Printf("ok %s uses the new nodes, seen after %.0f s\n", kind, time.Since(replaced).Seconds())
	}
	return nil
}

// forward passes on only the server list, so that no client can work through it.
func forward(address string, backend *atomic.Pointer[cluster.Node]) (*httptest.Server, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("/nacos/serverlist", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: backend.Load().HTTP})
	}})
	s := &httptest.Server{Listener: listener, Config: &http.Server{Handler: mux}}
	s.Start()
	return s, nil
}

func connect(ctx context.Context, a *agent.Agent, service, endpoint string) (*agent.Client, error) {
	a.AwaitConnection = true
	client, err := a.Open(ctx, "application", "endpoint="+endpoint, "")
	if err != nil {
		return nil, err
	}
	if _, err := client.Subscribe(ctx, group, service); err != nil {
		return nil, err
	}
	return client, roundTrip(ctx, client, service, 80, false)
}

// roundTrip registers an instance and waits until the client's subscription holds it. It repeats the
// registration only after the nodes were replaced, while the client looks for the new ones.
func roundTrip(ctx context.Context, client *agent.Client, service string, port int, replaced bool) error {
	var last error
	err := cluster.Poll(followWithin, "no registration", func() bool {
		_, last = client.Register(ctx, group, service, agent.Host{IP: "127.0.0.1", Port: port, Weight: 1, Healthy: true, Ephemeral: true})
		return last == nil || !replaced
	})
	if err = errors.Join(err, last); err != nil {
		return err
	}
	return cluster.Poll(followWithin, "the subscription lacks the instance", func() bool {
		hosts, err := client.Cached(ctx, group, service)
		return err == nil && slices.ContainsFunc(hosts, func(h agent.Host) bool { return h.Port == port })
	})
}

func replace(c *cluster.Cluster, old *cluster.Node, backend *atomic.Pointer[cluster.Node]) error {
	successor, err := c.Spare(old.ID + "-new")
	if err != nil {
		return err
	}
	if err := errors.Join(c.Start(successor), c.Ready(successor)); err != nil {
		return err
	}
	backend.Store(successor)
	err = cluster.Poll(followWithin, successor.ID+" does not vote", func() bool { return votes(successor) })
	if err != nil {
		return err
	}
	return errors.Join(c.Stop(old, syscall.SIGTERM), c.Command("members", "remove", old.ID, "--yes", "--addr", successor.HTTP))
}

func votes(n *cluster.Node) bool {
	resp, err := (&http.Client{Timeout: 3 * time.Second}).Get("http://" + n.HTTP + "/nacos/v1/core/cluster/self")
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	var self struct {
		Data struct{ ExtendInfo struct{ Voter bool } }
	}
	return json.NewDecoder(resp.Body).Decode(&self) == nil && self.Data.ExtendInfo.Voter
}
