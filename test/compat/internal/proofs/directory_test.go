package proofs

import (
	"context"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// directoryTokenTTL is the least that a node takes.
const directoryTokenTTL = time.Minute

// Java 2.5.1 logs in with a password from slapd, and has only the permissions of its user's group.
func TestDirectory(t *testing.T) {
	sdks := []string{"java-2"}
	install(t, sdks)
	url, _ := startSlapd(t)
	startDirectoryCluster(t, url).logInWith(t, sdks...)
}

// Java, Go and Python SDKs with a password from slapd keep their instances through the ends of their tokens.
// Once the directory has stopped, every connection ends with its token.
func TestDirectoryRenewals(t *testing.T) {
	sdks := []string{"java-2", "java-1", "java-3", "go-v2", "py-3"}
	install(t, sdks)
	url, slapd := startSlapd(t)
	c := startDirectoryCluster(t, url)
	c.logInWith(t, sdks...)

	// Both steps judge by the services' timelines, which hold every removal however short.
	step(t, "every instance stays through two renewals of the tokens", func(t *testing.T) {
		time.Sleep(2*directoryTokenTTL + 10*time.Second)
		events := c.admin.must(t, "events -o json")
		left := regexp.MustCompile(`"(disconnected|evicted|unhealthy)"`).MatchString(events)
		if left || strings.Count(events, `"registered"`) != len(sdks) {
			t.Fatalf("instances left their lists while the tokens were renewed:\n%s", events)
		}
		t.Logf("%d connections were closed and came back", c.closedConnections(t))
	})
	step(t, "without new tokens every instance leaves", func(t *testing.T) {
		must(t, slapd.Kill())
		removal := regexp.MustCompile(`"(disconnected|evicted)"`)
		must(t, cluster.Poll(directoryTokenTTL+2*time.Minute, "instances outlast the last token", func() bool {
			events := c.admin.run(t, "events -o json").stdout
			return len(removal.FindAllString(events, -1)) >= len(sdks)
		}))
	})
}

// directoryCluster takes passwords from a directory, whose developers may write in the namespace public.
type directoryCluster struct {
	*cluster.Cluster
	adminPassword string
	admin         shell
}

func startDirectoryCluster(t *testing.T, url string) *directoryCluster {
	c := &directoryCluster{}
	c.Cluster = startCluster(t,
		"--auth", "--auth-token-ttl", directoryTokenTTL.String(),
		"--ldap-url", url, "--ldap-start-tls=false",
		"--ldap-user-base", "ou=people,dc=example,dc=com",
		"--ldap-group-base", "ou=groups,dc=example,dc=com",
		"--ldap-group-filter", "(member={dn})",
		"--ldap-roles", "developers: dev")
	c.adminPassword = awaitFirstPassword(t, c.Cluster)
	c.admin = shellOf(c.Cluster).as("admin", c.adminPassword)
	c.admin.must(t, "accounts grant dev public:*:* rw")
	return c
}

// logInWith leaves each SDK with a registered instance until the test ends.
func (c *directoryCluster) logInWith(t *testing.T, sdks ...string) {
	var agents []*agent.Agent
	for _, sdk := range sdks {
		agents = append(agents, startSDK(t, sdk))
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for i, sdk := range sdks {
		step(t, sdk+" logs in with a directory password", func(t *testing.T) { c.logIn(ctx, t, agents[i], sdk) })
	}
}

func (c *directoryCluster) logIn(ctx context.Context, t *testing.T, a *agent.Agent, sdk string) {
	ann := agent.Account{User: "ann", Password: "ann-secret"}
	configs, err := a.OpenConfigs(ctx, "right", c.Servers(), "", ann)
	must(t, err)
	must(t, configs.Publish(ctx, sdk, "from "+sdk))
	content, err := configs.Read(ctx, sdk)
	must(t, err)
	if content != "from "+sdk {
		t.Fatalf("ann reads %q, want what she has published", content)
	}
	c.admin.run(t, "configs history "+sdk+" -g "+agent.ConfigGroup).want(t, 0, "LDAP_ann")

	elsewhere, err := a.OpenConfigs(ctx, "elsewhere", c.Servers(), "prod", ann)
	must(t, err)
	if err := elsewhere.Publish(ctx, sdk, "x"); err == nil {
		t.Fatal("ann is not refused in another namespace")
	}

	// Providers have an account of their own. They make no call after registering, so some node hears of no renewal.
	provider, err := a.OpenAs(ctx, "provider", c.Servers(), agent.Account{User: "LDAP_admin", Password: "admin-secret"})
	must(t, err)
	host := agent.Host{IP: "127.9.0.1", Port: 80, Weight: 1, Healthy: true, Ephemeral: true}
	_, err = provider.Register(ctx, "STAFF", sdk, host)
	must(t, err)
}

// closedConnections counts those that a node closed because it had not seen the newer token.
func (c *directoryCluster) closedConnections(t *testing.T) (total int) {
	revoked := regexp.MustCompile(`rollcall_grpc_connections_ended_total\{reason="revoked"\} (\d+)`)
	web := &http.Client{Timeout: time.Minute}
	for _, n := range c.Nodes {
		target := "http://admin:" + c.adminPassword + "@" + n.HTTP + "/metrics"
		metrics, err := harness.Fetch(t.Context(), web, http.MethodGet, target, "")
		must(t, err)
		if found := revoked.FindSubmatch(metrics); found != nil {
			count, err := strconv.Atoi(string(found[1]))
			must(t, err)
			total += count
		}
	}
	return total
}
