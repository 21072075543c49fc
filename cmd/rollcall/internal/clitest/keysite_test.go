package clitest_test

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const adminSecret = "a-secret-for-tests"

// keySite is a cluster of three nodes with accounts, and a shell of its administrator.
type keySite struct {
	twoSites
	nodes *cluster.Cluster
}

// shown are the parameters or gRPC headers with which a client proves itself.
type shown = map[string]string

func bearer(token string) shown { return shown{"accessToken": token} }

func signed(name, secret string) shown {
	data := fmt.Sprint(time.Now().UnixMilli(), "@@DEFAULT_GROUP@@orders")
	mac := hmac.New(sha1.New, []byte(strings.TrimSpace(secret)))
	mac.Write([]byte(data))
	return shown{"ak": name, "data": data, "signature": base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}

func shortLogins(o *server.Options) {
	o.Auth = true
	o.AuthAdminPasswordFile = "password"
	o.AuthTokenTTL = 2 * time.Minute
}

func inKeySite(t *testing.T, tweak func(*server.Options), test func(*testing.T, keySite)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := keySite{twoSites: twoSites{Shell: &clitest.Shell{T: t}}}
		s.write("password", adminSecret)
		s.Shell, s.nodes = clitest.Live(t, commands, func(o *server.Options) {
			shortLogins(o)
			if tweak != nil {
				tweak(o)
			}
		})
		t.Setenv(cli.EnvName("user"), "admin")
		t.Setenv(cli.EnvPassword, adminSecret)
		time.Sleep(time.Second)
		test(t, s)
	})
}

// restart starts the nodes anew, all at once.
func (s keySite) restart() {
	var addrs []string
	for _, m := range s.nodes.Members() {
		m.Stop()
	}
	for _, m := range s.nodes.Members() {
		m.Start()
		addrs = append(addrs, m.HTTP)
	}
	s.nodes.WaitReady()
	s.T.Setenv(cli.EnvName("addr"), strings.Join(addrs, ","))
	time.Sleep(time.Second)
}

func (s keySite) login(m *cluster.Member, password string) string {
	s.T.Helper()
	var session struct{ AccessToken string }
	a, err := m.Call(http.MethodPost, "/nacos/v1/auth/login", "username=admin&password="+password)
	if err != nil || json.Unmarshal([]byte(a.Body), &session) != nil {
		s.T.Fatalf("the login at %s: %v %v", m.ID, a, err)
	}
	return session.AccessToken
}

// tokenFrom makes an administrator's token for ten years from a backup file alone.
func (s keySite) tokenFrom(file string) string {
	s.T.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		s.T.Fatal(err)
	}
	snapshot := strings.SplitN(string(content[:len(content)-32]), "\n", 3)[2]
	saved, _, err := state.Read(strings.NewReader(snapshot))
	if err != nil {
		s.T.Fatal(err)
	}
	admin, _ := saved.Accounts.User("admin")
	return auth.New(auth.Options{Accounts: func() *account.Accounts { return saved.Accounts }, TokenTTL: 3650 * day}).Token(admin)
}

func query(c shown) string {
	values := url.Values{}
	for name, value := range c {
		values.Set(name, value)
	}
	return values.Encode()
}

func (s keySite) status(m *cluster.Member, target string, headers ...string) int {
	s.T.Helper()
	a, err := m.Call(http.MethodGet, target, "", headers...)
	if err != nil {
		s.T.Fatal(err)
	}
	return a.Status
}

func (s keySite) dial(m *cluster.Member, c shown) *grpcclient.Client {
	client := grpcclient.Dial(s.T, m.Node.GRPC().Addr().String())
	client.Headers = c
	return client
}

func (s keySite) overHTTP(m *cluster.Member, c shown) int {
	return s.status(m, "/nacos/v1/ns/instance/list?serviceName=orders&"+query(c))
}

func overGRPC(client *grpcclient.Client) int {
	_, got := client.Call("ServiceQueryRequest", `{"serviceName":"orders"}`)
	if code, _ := got["errorCode"].(float64); code != 0 {
		return int(code)
	}
	return http.StatusOK
}

// everywhere checks that each node accepts a credential, or refuses it, over HTTP, gRPC and the console's cookie.
func (s keySite) everywhere(what string, c shown, accepted bool) {
	s.T.Helper()
	nacos, native := http.StatusForbidden, http.StatusUnauthorized
	if accepted {
		nacos, native = http.StatusOK, http.StatusOK
	}
	for _, m := range s.nodes.Running() {
		client := s.dial(m, c)
		if h, g := s.overHTTP(m, c), overGRPC(client); h != nacos || g != nacos {
			s.T.Errorf("%s at %s: %d over HTTP and %d over gRPC, want %d", what, m.ID, h, g, nacos)
		}
		client.Close()
		if token := c["accessToken"]; token != "" {
			if got := s.status(m, "/api/v1/whoami", "X-Rollcall-Console: 1", "Cookie: rollcall-token="+token); got != native {
				s.T.Errorf("%s in the console of %s: %d, want %d", what, m.ID, got, native)
			}
		}
	}
}

// watch opens a watch of orders, and returns a function that tells whether it has ended.
func (s keySite) watch(m *cluster.Member, c shown) (ended func() bool) {
	s.T.Helper()
	request, _ := http.NewRequestWithContext(s.T.Context(), http.MethodGet, m.HTTP+"/api/v1/watch?service=orders&"+query(c), nil)
	response, err := s.nodes.Client(0).Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		s.T.Fatalf("watch: %v %v", response, err)
	}
	var done atomic.Bool
	var reader sync.WaitGroup
	s.T.Cleanup(reader.Wait)
	reader.Go(func() {
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		done.Store(true)
	})
	return done.Load
}
