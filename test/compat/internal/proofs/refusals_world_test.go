package proofs

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	refusalPatience = 30 * time.Second
	// refusalGateways is the service that the applications provide.
	refusalGateways = "plain-gateways"
	// refusalMarker is the instance of each service whose metadata has the version.
	refusalMarker = "127.9.0.1"
)

var (
	// refusalSpecial are the services that some causes single out. They stand among the others in refusalServices.
	refusalSpecial  = []string{"special-1", "special-2", "special-3"}
	refusalServices = func() []string {
		var plain []string
		for i := range 57 {
			plain = append(plain, fmt.Sprintf("plain-%02d", i))
		}
		return slices.Concat(plain[:5], refusalSpecial[:2], plain[5:30], refusalSpecial[2:], plain[30:])
	}()

	refusalWeb = &http.Client{Timeout: 10 * time.Second}
)

// refusalWorld is the cluster of one case. Helpers are the Go clients that publish, watch and fill memory. Unless they
// fill a node, they use the last, which is never lost.
type refusalWorld struct {
	refusalCase
	t       *testing.T
	ctx     context.Context
	sdks    *sdkPool
	helpers *agent.Agent
	apps    *lockstep[*refusalApp]

	cluster        *cluster.Cluster
	lone           *cluster.Node // nil unless the case needs it
	admin, account agent.Account // of the helpers and of the applications
	token          string

	opened    int
	clients   []*agent.Client // that are open
	publisher *agent.Client
	gateways  *agent.Feed // the lists that a consumer of the applications gets
}

func (w *refusalWorld) start() {
	if w.forbids {
		w.cluster, _ = startWithAccounts(w.t, w.flags...)
		w.admin = agent.Account{User: "admin", Password: password}
		w.token = adminToken(w.t, w.cluster.Nodes[2])
	} else {
		w.cluster = startCluster(w.t, w.flags...)
	}
	w.publisher = w.helper(w.cluster.Nodes[2])
	feed, err := w.helper(w.cluster.Nodes[2]).Subscribe(w.ctx, defaultGroup, refusalGateways)
	must(w.t, err)
	w.gateways = feed
}

// reachable are the first nodes, without the one that will be lost.
func (w *refusalWorld) reachable(count int) []*cluster.Node {
	if w.reconnect {
		return w.cluster.Nodes[1:count]
	}
	return w.cluster.Nodes[:count]
}

func (w *refusalWorld) mayRefuse(service string) bool {
	return w.crowded || slices.Contains(w.refused, service)
}

// open makes a client. Calls must not overlap.
// Java shares its disk cache among the clients of a process, but does not read it by default.
func (w *refusalWorld) open(t *testing.T, in *agent.Agent, as agent.Account, nodes ...*cluster.Node) *agent.Client {
	t.Helper()
	w.opened++
	c, err := in.OpenAs(w.ctx, fmt.Sprint(w.name, "-", w.opened), serversOf(nodes...), as)
	w.clients = append(w.clients, c)
	must(t, err)
	return c
}

func (w *refusalWorld) helper(at *cluster.Node) *agent.Client {
	w.t.Helper()
	return w.open(w.t, w.helpers, w.admin, at)
}

func (w *refusalWorld) close(t *testing.T, closing ...*agent.Client) {
	t.Helper()
	for _, c := range closing {
		w.clients = slices.DeleteFunc(w.clients, func(other *agent.Client) bool { return other == c })
		must(t, c.Close(w.ctx))
	}
}

// closeAll comes before the nodes are killed, so that no client goes on to a port that another case has taken since.
func (w *refusalWorld) closeAll() {
	ctx, cancel := context.WithTimeout(context.Background(), refusalPatience)
	defer cancel()
	for _, c := range slices.Backward(w.clients) {
		_ = c.Close(ctx)
	}
}

// publish gives all services a new version.
func (w *refusalWorld) publish(version int) {
	w.t.Helper()
	for _, service := range refusalServices {
		_, err := w.publisher.Register(w.ctx, defaultGroup, service, refusalHost(refusalMarker, "version", strconv.Itoa(version)))
		must(w.t, err)
	}
}

// fetch makes a request as the administrator. Its parameters are names and values in turn.
func (w *refusalWorld) fetch(n *cluster.Node, method, path string, parameters ...string) ([]byte, error) {
	query := url.Values{}
	for pair := range slices.Chunk(parameters, 2) {
		query.Set(pair[0], pair[1])
	}
	if w.token != "" {
		query.Set("accessToken", w.token)
	}
	return harness.Fetch(w.ctx, refusalWeb, method, "http://"+n.HTTP+path+"?"+query.Encode(), "")
}

func (w *refusalWorld) send(method, path string, parameters ...string) {
	w.t.Helper()
	_, err := w.fetch(w.cluster.Nodes[2], method, path, parameters...)
	must(w.t, err)
}

// metric is the sum of a node's series that begin with a pattern, and 0 if it does not respond.
func (w *refusalWorld) metric(n *cluster.Node, pattern string) int {
	body, _ := w.fetch(n, http.MethodGet, "/metrics")
	sum, _ := sumSeries(body, pattern)
	return sum
}

// refusals counts those of the case's kind.
func (w *refusalWorld) refusals() (sum int) {
	if w.lone != nil {
		return w.metric(w.lone, w.evidence)
	}
	for _, n := range w.cluster.Nodes {
		sum += w.metric(n, w.evidence)
	}
	return sum
}

// connectionOf is the id of the connection that publishes a gateway, which names its node. It is empty for none.
func (w *refusalWorld) connectionOf(h agent.Host) string {
	var owners struct{ Data []struct{ ClientID string } }
	body, _ := w.fetch(w.cluster.Nodes[2], http.MethodGet, "/nacos/v2/ns/client/service/publisher/list",
		"serviceName", refusalGateways, "ip", h.IP, "port", strconv.Itoa(h.Port))
	err := json.Unmarshal(body, &owners)
	if err != nil || len(owners.Data) == 0 {
		return ""
	}
	return owners.Data[0].ClientID
}

func refusalHost(ip, key, value string) agent.Host {
	return agent.Host{IP: ip, Port: 8080, Weight: 1, Healthy: true, Ephemeral: true, Metadata: map[string]string{key: value}}
}

func refusalSleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
