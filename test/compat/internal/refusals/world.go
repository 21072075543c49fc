package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

const (
	group    = "DEFAULT_GROUP"
	patience = 30 * time.Second
	// gateways is the service that the applications provide.
	gateways = "plain-gateways"
	// markerIP is the instance of each service whose metadata has the version.
	markerIP = "127.9.0.1"
)

var (
	special  = []string{"special-1", "special-2", "special-3"}
	services = func() (all []string) {
		for i := range 57 {
			all = append(all, fmt.Sprintf("plain-%02d", i))
		}
		return slices.Concat(all[:5], special[:2], all[5:30], special[2:], all[30:])
	}()

	web           = &http.Client{Timeout: 10 * time.Second}
	firstPassword = regexp.MustCompile(`shown only this once: (\S+)`)
)

// world is the cluster of one case. The helpers use its last node, which is never lost.
type world struct {
	*run
	*cluster.Cluster
	testCase
	lone           *cluster.Cluster // nil unless the case needs it
	admin, account agent.Account
	token          string

	opened    int
	clients   []*agent.Client // the helpers that are open
	publisher *agent.Client
	watched   *agent.Feed // the lists of gateways
	apps      []*application
}

func (r *run) startWorld(ctx context.Context, c testCase) (w *world, err error) {
	w = &world{run: r, testCase: c}
	if w.Cluster, err = r.newCluster(c.name); err != nil {
		return w, err
	}
	w.Flags = c.flags
	if err := w.StartAll(); err != nil {
		return w, err
	}
	if slices.Contains(c.flags, "--auth") {
		if err := w.logIn(ctx); err != nil {
			return w, err
		}
	}
	if w.publisher, err = w.helper(ctx, w.Nodes[2]); err != nil {
		return w, err
	}
	watcher, err := w.helper(ctx, w.Nodes[2])
	if err == nil {
		w.watched, err = watcher.Subscribe(ctx, group, gateways)
	}
	return w, errors.Join(err, w.publish(ctx, 1))
}

func (r *run) newCluster(name string) (*cluster.Cluster, error) {
	dir := filepath.Join(r.dir, name)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	return cluster.New(r.binary, dir)
}

func (w *world) startLoneNode() (n *cluster.Node, err error) {
	if w.lone, err = w.newCluster(w.name + "-lone"); err != nil {
		return nil, err
	}
	n = w.lone.Nodes[0]
	return n, errors.Join(w.lone.Start(n), cluster.Poll(patience, "the lone node does not listen", func() bool {
		_, err := n.Status()
		return err == nil
	}))
}

// stop closes the clients first, so that none goes on to a port that another case has taken since.
func (w *world) stop() {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, a := range w.apps {
		_ = a.Close(ctx)
	}
	_ = w.close(ctx, slices.Clone(w.clients)...)
	for _, c := range []*cluster.Cluster{w.Cluster, w.lone} {
		if c != nil {
			c.Close()
		}
	}
}

func (w *world) logIn(ctx context.Context) error {
	return cluster.Poll(patience, "no login with the first password", func() bool {
		password := firstPassword.FindStringSubmatch(w.Logs(10_000))
		if password == nil {
			return false
		}
		w.admin = agent.Account{User: "admin", Password: password[1]}
		var login struct{ AccessToken string }
		body, _ := w.fetch(ctx, http.MethodPost, w.Nodes[2], "/nacos/v1/auth/login", "username", w.admin.User, "password", w.admin.Password)
		_ = json.Unmarshal(body, &login) // the token stays empty
		w.token = login.AccessToken
		return w.token != ""
	})
}

// open makes a client. Java shares its disk cache among the clients of a process, but does not read it by default.
func (w *world) open(ctx context.Context, in *agent.Agent, as agent.Account, nodes ...*cluster.Node) (*agent.Client, error) {
	var servers []string
	for _, n := range nodes {
		servers = append(servers, n.HTTP)
	}
	w.opened++
	return in.OpenAs(ctx, fmt.Sprint(w.name, "-", w.opened), strings.Join(servers, ","), as)
}

func (w *world) helper(ctx context.Context, at *cluster.Node) (*agent.Client, error) {
	c, err := w.open(ctx, w.helpers, w.admin, at)
	w.clients = append(w.clients, c)
	return c, err
}

func (w *world) close(ctx context.Context, helpers ...*agent.Client) (err error) {
	for _, c := range helpers {
		w.clients = slices.DeleteFunc(w.clients, func(other *agent.Client) bool { return other == c })
		err = errors.Join(err, c.Close(ctx))
	}
	return err
}

// publish gives all services a new version.
func (w *world) publish(ctx context.Context, version int) error {
	for _, service := range services {
		if _, err := w.publisher.Register(ctx, group, service, host(markerIP, "version", strconv.Itoa(version))); err != nil {
			return err
		}
	}
	return nil
}

func host(ip, key, value string) agent.Host {
	return agent.Host{IP: ip, Port: 8080, Weight: 1, Healthy: true, Ephemeral: true, Metadata: map[string]string{key: value}}
}

// fetch makes a request as the administrator. Its parameters are names and values in turn.
func (w *world) fetch(ctx context.Context, method string, n *cluster.Node, path string, parameters ...string) ([]byte, error) {
	query := url.Values{}
	for pair := range slices.Chunk(parameters, 2) {
		query.Set(pair[0], pair[1])
	}
	if w.token != "" {
		query.Set("accessToken", w.token)
	}
	return harness.Fetch(ctx, web, method, "http://"+n.HTTP+path+"?"+query.Encode(), "")
}

func (w *world) send(ctx context.Context, method, path string, parameters ...string) error {
	_, err := w.fetch(ctx, method, w.Nodes[2], path, parameters...)
	return err
}

// metric is the sum of a node's series that match a pattern, and 0 if it does not respond.
func (w *world) metric(ctx context.Context, n *cluster.Node, pattern string) (sum float64) {
	body, _ := w.fetch(ctx, http.MethodGet, n, "/metrics")
	for _, match := range regexp.MustCompile(`(?m)^`+pattern+`\S* (\S+)$`).FindAllSubmatch(body, -1) {
		value, _ := strconv.ParseFloat(string(match[1]), 64)
		sum += value
	}
	return sum
}

// connectionOf is the id of the connection that publishes a gateway, which names its node. It is empty for none.
func (w *world) connectionOf(ctx context.Context, h agent.Host) string {
	var owners struct{ Data []struct{ ClientID string } }
	body, _ := w.fetch(ctx, http.MethodGet, w.Nodes[2], "/nacos/v2/ns/client/service/publisher/list",
		"serviceName", gateways, "ip", h.IP, "port", strconv.Itoa(h.Port))
	if json.Unmarshal(body, &owners) != nil || len(owners.Data) == 0 {
		return ""
	}
	return owners.Data[0].ClientID
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
