package proofs

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	// aiPatience bounds each wait. No check is about speed.
	aiPatience = 3 * time.Minute
	// aiPythonRedo is how long the Python SDK may take to register again: 5 s to notice, and a timer of 30 s.
	aiPythonRedo = 35 * time.Second
	// aiSessionEnd is when a lost node's Python clients have lost all that they did not register again.
	aiSessionEnd = 100 * time.Second
	// aiPassword has spaces, which each client must encode for its login.
	aiPassword = "a password for tests"

	// The kinds of entries: MCP servers and agents.
	aiMCP = "mcp"
	aiA2A = "a2a"
)

// aiStep is step with a bound on the time that its calls take.
func aiStep(t *testing.T, name string, run func(context.Context, *testing.T)) {
	t.Helper()
	step(t, name, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*aiPatience)
		defer cancel()
		run(ctx, t)
	})
}

// aiEventually is eventually at a pace that leaves the CPU to the clients.
func aiEventually(t *testing.T, check func() error) {
	t.Helper()
	eventually(t, aiPatience, func() error {
		err := check()
		if err != nil {
			time.Sleep(200 * time.Millisecond)
		}
		return err
	})
}

// aiThroughout repeats a check for some time, and ends the test if it ever fails.
func aiThroughout(t *testing.T, d time.Duration, check func() error) {
	t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		must(t, check())
	}
}

func aiAddress(h agent.Host) string { return net.JoinHostPort(h.IP, strconv.Itoa(h.Port)) }

// aiCluster serves the AI registry.
type aiCluster struct {
	*cluster.Cluster
	// atEnd is the Cleanup of the test that has started the cluster. With it, a process outlives the step that starts it.
	atEnd func(func())
}

func startAICluster(t *testing.T, accounts bool) *aiCluster {
	c := &aiCluster{Cluster: newCluster(t), atEnd: t.Cleanup}
	if accounts {
		c.Flags = []string{"--auth"}
	}
	must(t, c.StartAll())
	if accounts {
		path := "/nacos/v1/auth/login?username=admin&password=" + url.QueryEscape(awaitFirstPassword(t, c.Cluster))
		var login struct{ AccessToken string }
		aiEventually(t, func() error { return c.ask(t.Context(), http.MethodPost, c.Nodes[0], path, &login) })
		c.Token = login.AccessToken
	}
	aiEventually(t, func() (err error) {
		for _, n := range c.Nodes {
			err = errors.Join(err, c.ask(t.Context(), http.MethodGet, n, "/nacos/v3/admin/ai/mcp/list?pageNo=1&pageSize=1", nil))
		}
		return err
	})
	c.Settle()
	return c
}

// ask makes a request as the administrator, and decodes the response unless into is nil.
func (c *aiCluster) ask(ctx context.Context, method string, n *cluster.Node, path string, into any) error {
	var headers []string
	if c.Token != "" {
		headers = []string{"Authorization", "Bearer " + c.Token}
	}
	web := &http.Client{Timeout: 30 * time.Second}
	body, err := harness.Fetch(ctx, web, method, "http://"+n.HTTP+path, "", headers...)
	if err != nil || into == nil {
		return err
	}
	return json.Unmarshal(body, into)
}

// addUser makes a user with one action on some resources, and returns when all nodes know it.
// It does nothing in a cluster without accounts.
func (c *aiCluster) addUser(ctx context.Context, t *testing.T, user, action string, resources ...string) {
	if c.Token == "" {
		return
	}
	path := "/nacos/v1/auth/users?username=" + user + "&password=" + url.QueryEscape(aiPassword)
	var err error
	c.Retry(true, func() bool {
		err = c.ask(ctx, http.MethodPost, c.Nodes[0], path, nil)
		if err != nil && strings.Contains(err.Error(), "already exist") { // the attempt before the election has made it
			err = nil
		}
		return err != nil
	})
	must(t, err)
	must(t, c.Command("accounts", "bind", user, user+"-role"))
	for _, resource := range resources {
		must(t, c.Command("accounts", "grant", user+"-role", resource, action))
	}
	for _, n := range c.Nodes {
		c.Retry(false, func() bool {
			err = n.CatchUp()
			return err != nil
		})
		must(t, err)
	}
}

// account is empty in a cluster without accounts.
func (c *aiCluster) account(user string) agent.Account {
	if c.Token == "" {
		return agent.Account{}
	}
	return agent.Account{User: user, Password: aiPassword}
}

// startAgent starts one that lives as long as the cluster, and repeats a call only after an election.
func (c *aiCluster) startAgent(ctx context.Context, t *testing.T, name, command string) *agent.Agent {
	a, err := agent.Start(ctx, name, command, filepath.Join(c.Dir, name))
	must(t, err)
	c.atEnd(a.Kill)
	a.Cluster = c.Cluster
	a.Retries = 3
	a.AwaitConnection = true
	return a
}
