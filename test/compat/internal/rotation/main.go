// Command rotation replaces the signing key under unmodified Nacos SDKs. A default rotation, a kill of the leader and the end
// of the grace must cost no call and no instance. Then it measures what --now costs each SDK.
//
//	rotation -rollcall BINARY -dir DIRECTORY [-ttl 2m] KIND=AGENT-COMMAND...
//
// The kind access-key signs with an access key. All others log in with a password.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	password  = "a-secret-for-tests"
	accessKey = "access-key"
)

type trial struct {
	binary, dir string
	ttl         time.Duration
	*cluster.Cluster
	// steady is a node that is never killed.
	steady  *cluster.Node
	agents  map[string]*agent.Agent
	kinds   []string
	apps    []*application
	running sync.WaitGroup
}

func main() {
	t := trial{agents: map[string]*agent.Agent{}}
	flag.StringVar(&t.binary, "rollcall", "", "the rollcall `binary`")
	flag.StringVar(&t.dir, "dir", "", "a `directory` for data and logs")
	flag.DurationVar(&t.ttl, "ttl", 2*time.Minute, "the lifetime of tokens")
	flag.Parse()
	if err := t.run(flag.Args()); err != nil {
		fmt.Println("FAIL ", err)
		os.Exit(1)
	}
}

func (t *trial) run(programs []string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*t.ttl+10*time.Minute)
	defer cancel()
	t.Cluster, err = cluster.New(t.binary, t.dir)
	if err != nil {
		return err
	}
	defer t.Close()
	secret, err := t.start()
	if err != nil {
		return err
	}
	for _, program := range programs {
		kind, command, _ := strings.Cut(program, "=")
		if kind == accessKey {
			command = "env AGENT_ACCESS_KEY=" + accessKey + " AGENT_SECRET_KEY=" + secret + " " + command
		}
		a, err := agent.Start(ctx, kind, command, filepath.Join(t.dir, kind))
		if err != nil {
			return err
		}
		defer a.Kill()
		t.agents[kind] = a
		t.kinds = append(t.kinds, kind)
	}
	defer t.running.Wait()
	defer cancel()
	if err := t.rotate(ctx); err != nil {
		return err
	}
	return t.endAtOnce(ctx)
}

// start returns the secret of the access key.
func (t *trial) start() (secret string, err error) {
	file := filepath.Join(t.dir, "password")
	err = cmp.Or(os.WriteFile(file, []byte(password), 0o600), os.Setenv("ROLLCALL_AUTH", "true"),
		os.Setenv("ROLLCALL_AUTH_TOKEN_TTL", t.ttl.String()), os.Setenv("ROLLCALL_AUTH_ADMIN_PASSWORD_FILE", file))
	if err != nil {
		return "", err
	}
	if err := t.StartAll(); err != nil {
		return "", err
	}
	err = cluster.Poll(time.Minute, "no API token can be made", func() bool {
		t.Token, _ = t.asAdmin("tokens", "create", "observer", "*", "r")
		return t.Token != ""
	})
	if err != nil {
		return "", err
	}
	for _, line := range []string{"accounts create shop", "accounts bind shop shop", "accounts grant shop public:*:* rw", "tokens create " + accessKey + " public rw --access-key"} {
		secret, err = t.asAdmin(strings.Fields(line)...)
		if err != nil {
			return "", err
		}
	}
	for _, n := range t.Nodes {
		err = cmp.Or(err, n.CatchUp())
	}
	return secret, err
}

func (t *trial) asAdmin(args ...string) (string, error) {
	cmd := exec.Command(t.binary, args...)
	cmd.Env = []string{"HOME=" + t.dir, "ROLLCALL_ADDR=" + t.Servers(), "ROLLCALL_TIMEOUT=1m", "ROLLCALL_USER=admin", "ROLLCALL_PASSWORD=" + password}
	cmd.Stdin = strings.NewReader(password)
	var notes strings.Builder
	cmd.Stderr = &notes
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("rollcall %s: %w: %s", strings.Join(args, " "), err, &notes)
	}
	return strings.TrimSpace(string(out)), nil
}

// rotate gives each SDK an application that knows all nodes, and one that knows only the followers. The first may lose
// calls with its connection to the leader, as without a rotation, but none of them for its token.
func (t *trial) rotate(ctx context.Context) error {
	leader, err := t.Leader()
	if err != nil {
		return err
	}
	followers := slices.DeleteFunc(slices.Clone(t.Nodes), func(n *cluster.Node) bool { return n == leader })
	t.steady = followers[0]
	if err := t.open(ctx, "all-nodes", t.Servers()); err != nil {
		return err
	}
	if err := t.open(ctx, "followers", followers[0].HTTP+","+followers[1].HTTP); err != nil {
		return err
	}
	out, err := t.asAdmin("accounts", "rotate-key", "--yes", "-o", "json")
	if err != nil {
		return err
	}
	var done struct {
		Key struct{ Accepted []struct{ Until time.Time } }
	}
	if json.Unmarshal([]byte(out), &done) != nil || len(done.Key.Accepted) != 1 {
		return fmt.Errorf("the rotation names no grace: %s", out)
	}
	if err := t.Stop(leader, syscall.SIGKILL); err != nil {
		return err
	}
	time.Sleep(10 * time.Second)
	if err := t.Start(leader); err != nil {
		return err
	}
	time.Sleep(time.Until(done.Key.Accepted[0].Until) + 15*time.Second)
	for _, app := range t.apps {
		c := app.take()
		verdict := "ok  "
		if c.refused > 0 || c.missed > 0 || c.failed > 0 && app.role == "followers" {
			verdict, err = "FAIL", errors.New("a default rotation has cost calls or instances")
		}
		fmt.Printf("%s  %-22s rotation, leader killed, end of the grace: %d calls, %d failed, %d of them refused; instance missed %d times %s\n",
			verdict, app.name(), c.calls, c.failed, c.refused, c.missed, c.cause)
	}
	return err
}

// endAtOnce adds applications that have just logged in, which is the worst case. The quiet ones then make no call.
func (t *trial) endAtOnce(ctx context.Context) error {
	if err := t.open(ctx, "new-login", t.Servers()); err != nil {
		return err
	}
	if err := t.open(ctx, quiet, t.Servers()); err != nil {
		return err
	}
	began := time.Now()
	_, err := t.asAdmin("accounts", "rotate-key", "--now", "--yes")
	if err != nil {
		return err
	}
	time.Sleep(t.ttl + time.Minute)
	for _, app := range t.apps {
		c := app.take()
		verdict := "figure"
		recovered := time.Since(c.lastFailed) > 5*time.Second && time.Since(c.lastMissed) > 5*time.Second
		if !recovered || app.kind == accessKey && c.failed+c.missed > 0 {
			verdict, err = "FAIL  ", errors.New("after --now an application has not recovered, or the access key has failed")
		}
		fmt.Printf("%s %-22s --now: %d of %d calls failed, the last after %.0f s; instance missed for %.0f s, the last time after %.0f s\n", verdict, app.name(),
			c.failed, c.calls, max(c.lastFailed.Sub(began), 0).Seconds(), (time.Duration(c.missed) * pace).Seconds(), max(c.lastMissed.Sub(began), 0).Seconds())
	}
	return err
}
