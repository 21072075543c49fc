package clitest_test

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const firstPassword = "a-secret-for-tests"

// firstDay is a cluster of three nodes whose clients run on hosts of their own. The commands ask n1, and the clients use the others.
type firstDay struct {
	twoSites
	*cluster.Cluster
	clients []*grpcclient.Client
}

func onFirstDay(t *testing.T, tweak func(*server.Options), test func(*firstDay)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		d := &firstDay{twoSites: twoSites{Shell: &clitest.Shell{T: t}}}
		d.write("password", firstPassword)
		d.write("content", "a: 1")
		d.Shell, d.Cluster = clitest.Live(t, func() []*cobra.Command { return append(commands(), admin.Commands()...) }, tweak)
		time.Sleep(time.Second)
		test(d)
	})
}

func prepareAccounts(o *server.Options) { o.AuthAdminPasswordFile = "password" }

func demandAccounts(o *server.Options) {
	prepareAccounts(o)
	o.Auth = true
}

// as makes the commands log in.
func (d *firstDay) as(user string) {
	d.T.Setenv(cli.EnvName("user"), user)
	d.T.Setenv(cli.EnvPassword, firstPassword)
}

// account creates a user with a role of its name and one permission.
func (d *firstDay) account(user, permission string) {
	d.Stdin = firstPassword
	d.Must("accounts create " + user)
	d.Must("accounts bind " + user + " " + user)
	d.Must("accounts grant " + user + " " + permission)
	time.Sleep(time.Second)
}

func dialFrom(host string) func(context.Context, string) (net.Conn, error) {
	network := memnet.Current()
	return func(ctx context.Context, address string) (net.Conn, error) {
		return network.DialFrom(ctx, netip.MustParseAddr(host), address)
	}
}

// connect opens a gRPC connection from a host, whose client reports an address of its own.
func (d *firstDay) connect(host, reported, setup string) *grpcclient.Client {
	node := d.Members()[1+len(d.clients)%2]
	c := grpcclient.Open(d.T, node.Node.GRPC().Addr().String(), nil, grpc.WithContextDialer(dialFrom(host)))
	c.ClientIP = reported
	c.SetUp(setup)
	d.clients = append(d.clients, c)
	return c
}

// spring is a client that reports no name, as Spring Cloud's.
func (d *firstDay) spring(host, token string) *grpcclient.Client {
	c := d.connect(host, host, grpcclient.ConfigSetup(nil))
	c.Headers = map[string]string{"accessToken": token}
	return c
}

// send makes an HTTP request from a host, and returns the body of the response.
func (d *firstDay) send(host, method, target, form string, status int) string {
	d.T.Helper()
	dial := dialFrom(host)
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return dial(ctx, address) }}}
	req, _ := http.NewRequest(method, d.Members()[2].HTTP+"/nacos"+target, strings.NewReader(form))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := client.Do(req)
	if err != nil {
		d.T.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	if resp.StatusCode != status {
		d.T.Fatalf("%s %s: %d %s", method, target, resp.StatusCode, body)
	}
	return string(body)
}

func (d *firstDay) login(host, user string) string {
	var session struct{ AccessToken string }
	_ = json.Unmarshal([]byte(d.send(host, "POST", "/v1/auth/login", "username="+user+"&password="+firstPassword, 200)), &session)
	return session.AccessToken
}

// pass lets time pass, with the health checks of the clients.
func (d *firstDay) pass(span time.Duration) {
	for left := span; left > 0; left -= 5 * time.Second {
		time.Sleep(min(left, 5*time.Second))
		for _, c := range d.clients {
			if !c.Gone() {
				_, _ = c.Try("HealthCheckRequest", []byte("{}")) // a closed client fails here
			}
		}
	}
}

// prints runs a line once. Its output must match each pattern, or with a leading ! must not.
func (d *firstDay) prints(line string, code int, patterns ...string) {
	d.T.Helper()
	r := d.Exec(line)
	output := r.Stdout + r.Stderr
	d.T.Logf("$ rollcall %s\n%s", line, output)
	if r.Code != code {
		d.T.Errorf("%s: exit code %d, want %d", line, r.Code, code)
	}
	for _, pattern := range patterns {
		text, forbidden := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(text).MatchString(output) == forbidden {
			d.T.Errorf("%s: want %s", line, pattern)
		}
	}
}
