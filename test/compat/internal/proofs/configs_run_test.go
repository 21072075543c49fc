package proofs

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// configsPatience bounds each wait. No check is about speed.
const configsPatience = 2 * time.Minute

var (
	// No call is repeated here, so a busy machine must not cause an election.
	configsFlags = []string{"--election-timeout", "3s"}
	configsWeb   = &http.Client{Timeout: configsPatience, Transport: &http.Transport{DisableKeepAlives: true}}
)

// configsRun leads the SDKs through their checks, and uses a cluster as an operator with curl does.
// The methods that take a test are also for the SDKs' subtests.
type configsRun struct {
	t       *testing.T
	all     *lockstep[*configsSDK]
	cluster *cluster.Cluster
	token   string // empty without accounts
}

// check runs a subtest of each SDK, all at the same time. A failure ends the test.
func (r *configsRun) check(name string, run func(*configsSDK)) {
	r.checkOnly(allSDKs, name, run)
}

func (r *configsRun) checkOnly(sdks []string, name string, run func(*configsSDK)) {
	r.all.each(func(k *configsSDK) {
		if slices.Contains(sdks, k.name) {
			k.check(name, run)
		}
	})
	if r.t.Failed() {
		r.t.FailNow()
	}
}

// start returns when a stopped node is ready again.
func (r *configsRun) start(n *cluster.Node) {
	r.t.Helper()
	must(r.t, r.cluster.Start(n))
	must(r.t, r.cluster.Ready(n))
}

func (r *configsRun) fetch(n *cluster.Node, method, path string) (harness.Response, error) {
	var headers []string
	if r.token != "" {
		headers = []string{"Authorization", "Bearer " + r.token}
	}
	return harness.Send(r.t.Context(), configsWeb, method, "http://"+n.HTTP+path, "", headers...)
}

// send makes a request about a configuration.
func (r *configsRun) send(n *cluster.Node, method, dataID, content string) (harness.Response, error) {
	query := url.Values{"dataId": {dataID}, "group": {agent.ConfigGroup}, "content": {content}}
	return r.fetch(n, method, "/nacos/v1/cs/configs?"+query.Encode())
}

func (r *configsRun) publish(t *testing.T, n *cluster.Node, dataID, content string) {
	t.Helper()
	response, err := r.send(n, http.MethodPost, dataID, content)
	must(t, err)
	if response.Body != "true" {
		t.Fatalf("publish %s at %s: %d %s", dataID, n.ID, response.Status, response.Body)
	}
}

// awaitService waits until every node calls a key absent. A new cluster is ready just before it has its feature level.
func (r *configsRun) awaitService() {
	r.t.Helper()
	lacksService := func(n *cluster.Node) bool {
		response, _ := r.send(n, http.MethodGet, "none", "")
		return response.Status != http.StatusNotFound
	}
	must(r.t, cluster.Poll(configsPatience, "no configuration service", func() bool {
		return !slices.ContainsFunc(r.cluster.Nodes, lacksService)
	}))
}

// metric adds up the series that begin with a pattern, on all nodes.
func (r *configsRun) metric(pattern string) (int, error) {
	var metrics []byte
	for _, n := range r.cluster.Nodes {
		response, err := r.fetch(n, http.MethodGet, "/metrics")
		if err != nil {
			return 0, err
		}
		metrics = append(metrics, response.Body...)
	}
	return sumSeries(metrics, pattern)
}

// awaitListeners waits until the nodes hold that many listeners. SDKs register them in the background.
func (r *configsRun) awaitListeners(t *testing.T, want int) {
	t.Helper()
	eventually(t, configsPatience, func() error {
		got, err := r.metric(`rollcall_config_listeners\b`)
		if err == nil && got < want {
			return fmt.Errorf("the nodes hold %d listeners, want %d", got, want)
		}
		return err
	})
}
