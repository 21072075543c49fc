// Command directory checks that unmodified Nacos SDKs log in with a password from an LDAP directory. With -renewals
// it goes on for two token lifetimes, in which no instance may leave its list, and then stops the directory, after which
// every connection must end with its token.
//
//	directory -rollcall BINARY -dir DIRECTORY -ldif FILE [-renewals] KIND=AGENT-COMMAND...
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

const (
	tokenTTL = time.Minute // the least that a node takes
	group    = "STAFF"
)

// Providers have an account of their own. They make no call after registering, so some node hears of no renewal.
var (
	ann       = agent.Account{User: "ann", Password: "ann-secret"}
	providers = agent.Account{User: "LDAP_admin", Password: "admin-secret"}
)

type trial struct {
	binary, dir, ldif string
	renewals          bool
	*cluster.Cluster
	adminPassword string
	stopSlapd     func()
}

func main() {
	var t trial
	flag.StringVar(&t.binary, "rollcall", "", "the rollcall `binary`")
	flag.StringVar(&t.dir, "dir", "", "a `directory` for data and logs")
	flag.StringVar(&t.ldif, "ldif", "", "the `file` with the directory's entries")
	flag.BoolVar(&t.renewals, "renewals", false, "also follow the clients through the ends of their tokens")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	err := t.run(ctx, flag.Args())
	cancel()
	if err != nil {
		fmt.Println("FAIL ", err)
		os.Exit(1)
	}
}

func (t *trial) run(ctx context.Context, agents []string) (err error) {
	url, stop, err := startSlapd(filepath.Join(t.dir, "slapd"), t.ldif)
	if t.stopSlapd = stop; stop != nil {
		defer stop()
	}
	if err != nil {
		return err
	}
	if t.Cluster, err = cluster.New(t.binary, t.dir); err != nil {
		return err
	}
	defer t.Close()
	if err := t.start(url); err != nil {
		return err
	}
	var kinds []string
	for _, program := range agents {
		kind, command, _ := strings.Cut(program, "=")
		a, err := agent.Start(ctx, kind, command, filepath.Join(t.dir, kind))
		if err != nil {
			return err
		}
		defer a.Kill()
		if err := t.logIn(ctx, a, kind); err != nil {
			return fmt.Errorf("%-7s %w", kind, err)
		}
		fmt.Printf("ok    %-7s logs in with a directory password\n", kind)
		kinds = append(kinds, kind)
	}
	if t.renewals {
		return t.outlastTokens(ctx, kinds)
	}
	return nil
}

var firstPassword = regexp.MustCompile(`shown only this once: (\S+)`)

func (t *trial) start(url string) error {
	for name, value := range map[string]string{"AUTH": "true", "AUTH_TOKEN_TTL": tokenTTL.String(), "LDAP_URL": url, "LDAP_START_TLS": "false",
		"LDAP_USER_BASE": "ou=people,dc=example,dc=com", "LDAP_GROUP_BASE": "ou=groups,dc=example,dc=com",
		"LDAP_GROUP_FILTER": "(member={dn})", "LDAP_ROLES": "developers: dev"} {
		if err := os.Setenv("ROLLCALL_"+name, value); err != nil {
			return err
		}
	}
	err := cmp.Or(t.StartAll(), cluster.Poll(time.Minute, "no node printed the first password", func() bool {
		if found := firstPassword.FindStringSubmatch(t.Logs(10_000)); found != nil {
			t.adminPassword = found[1]
		}
		return t.adminPassword != ""
	}))
	if err == nil {
		_, err = t.asAdmin("accounts", "grant", "dev", "public:*:*", "rw")
	}
	return err
}

func (t *trial) asAdmin(args ...string) (string, error) {
	cmd := exec.Command(t.binary, args...)
	cmd.Env = []string{"HOME=" + t.dir, "ROLLCALL_ADDR=" + t.Servers(), "ROLLCALL_TIMEOUT=1m", "ROLLCALL_USER=admin", "ROLLCALL_PASSWORD=" + t.adminPassword}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("rollcall %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

// logIn leaves the agent with a registered instance.
func (t *trial) logIn(ctx context.Context, a *agent.Agent, kind string) error {
	configs, err := a.OpenConfigs(ctx, "right", t.Servers(), "", ann)
	if err != nil {
		return err
	}
	if err := configs.Publish(ctx, kind, "from "+kind); err != nil {
		return err
	}
	if content, err := configs.Read(ctx, kind); err != nil || content != "from "+kind {
		return fmt.Errorf("read %q: %v", content, err)
	}
	if history, err := t.asAdmin("configs", "history", kind, "-g", agent.ConfigGroup); err != nil || !strings.Contains(history, "LDAP_ann") {
		return fmt.Errorf("the history does not name her: %s %v", history, err)
	}
	if other, err := a.OpenConfigs(ctx, "elsewhere", t.Servers(), "prod", ann); err != nil || other.Publish(ctx, kind, "x") == nil {
		return fmt.Errorf("she is not refused in another namespace: %v", err)
	}
	provider, err := a.OpenAs(ctx, "provider", t.Servers(), providers)
	if err != nil {
		return err
	}
	_, err = provider.Register(ctx, group, kind, agent.Host{IP: "127.9.0.1", Port: 80, Weight: 1, Healthy: true, Ephemeral: true})
	return err
}

// outlastTokens judges by the services' timelines, which hold every removal however short.
func (t *trial) outlastTokens(ctx context.Context, kinds []string) error {
	select {
	case <-time.After(2*tokenTTL + 10*time.Second):
	case <-ctx.Done():
		return ctx.Err()
	}
	events, err := t.asAdmin("events", "-o", "json")
	if err != nil {
		return err
	}
	if strings.Count(events, `"registered"`) != len(kinds) || regexp.MustCompile(`"(disconnected|evicted|unhealthy)"`).MatchString(events) {
		return fmt.Errorf("instances left their lists while the tokens were renewed:\n%s", events)
	}
	closed, err := t.closedConnections()
	if err != nil {
		return err
	}
	fmt.Printf("ok    every instance stays through two renewals of the tokens; %d connections were closed and came back\n", closed)
	t.stopSlapd()
	began := time.Now()
	err = cluster.Poll(tokenTTL+2*time.Minute, "instances outlast the last token", func() bool {
		events, _ := t.asAdmin("events", "-o", "json")
		return len(regexp.MustCompile(`"(disconnected|evicted)"`).FindAllString(events, -1)) >= len(kinds)
	})
	if err == nil {
		fmt.Printf("ok    without new tokens every instance leaves, after %.0f s\n", time.Since(began).Seconds())
	}
	return err
}

var revoked = regexp.MustCompile(`rollcall_grpc_connections_ended_total\{reason="revoked"\} (\d+)`)

// closedConnections counts those that a node closed because it had not seen the newer token.
func (t *trial) closedConnections() (total int, err error) {
	for _, n := range t.Nodes {
		r, err := harness.Send(context.Background(), http.DefaultClient, http.MethodGet, "http://admin:"+t.adminPassword+"@"+n.HTTP+"/metrics", "")
		if err != nil || r.Status != http.StatusOK {
			return 0, fmt.Errorf("metrics of %s: %d %v", n.HTTP, r.Status, err)
		}
		if found := revoked.FindStringSubmatch(r.Body); found != nil {
			count, _ := strconv.Atoi(found[1]) // digits
			total += count
		}
	}
	return total, nil
}
