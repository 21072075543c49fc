package migrate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/gin-gonic/gin"
	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

const (
	// fast are the flags that keep tests from waiting.
	fast = " --interval 100ms --rate 100000"
	// lasting is the metadata of an instance that outlasts the test.
	lasting = "&metadata=preserved.heart.beat.timeout%3D3600000,preserved.ip.delete.timeout%3D3600000"
)

func commands() []*cobra.Command {
	return slices.Concat(Commands(), inspect.Commands(), traffic.Commands())
}

// side is a registry as its clients see it.
type side struct {
	t          *testing.T
	base, grpc string
	token      string
	client     *http.Client
}

// startNode starts a cluster of one, which has no elections. Tests also use it as their Nacos.
func startNode(t *testing.T, tweaks ...func(*server.Options)) (side, *cluster.Member) {
	gin.SetMode(gin.ReleaseMode)
	c := cluster.Start(t, 1, func(o *server.Options) {
		o.EmptyServiceTTL = 0
		for _, tweak := range tweaks {
			tweak(o)
		}
	})
	m := c.Members()[0]
	c.Until("all features", func() bool { return m.Node.State().FeatureLevel() == codec.Level })
	c.Until("a cluster id", func() bool { return m.Node.Raft().Status().ClusterID != "" })
	return side{t: t, base: m.HTTP, grpc: m.Node.GRPC().Addr().String(), client: c.Client(wait.Patience)}, m
}

// withoutLogins is a tweak for a migration that leaves the accounts behind.
func withoutLogins(o *server.Options) { o.AuthOff = true }

// startPair applies the tweaks to ours.
func startPair(t *testing.T, tweaks ...func(*server.Options)) (theirs, ours side) {
	theirs, first := startNode(t, func(o *server.Options) { o.V1Compat = "1.4" })
	ours, _ = startNode(t, tweaks...)
	t.Cleanup(func() { // before the leak check of the second cluster
		theirs.client.CloseIdleConnections()
		first.Stop()
	})
	return theirs, ours
}

// shell returns a Shell whose commands go to s.
func (s side) shell(t *testing.T) *clitest.Shell {
	sh := clitest.New(t, commands)
	t.Setenv(cli.EnvName("addr"), s.base)
	t.Setenv(nacos.EnvPassword, "")
	return sh
}

// must repeats a request below /nacos/v1 until it succeeds or has succeeded before.
func (s side) must(method, target string) (body []byte) {
	s.t.Helper()
	wait.Until(s.t, "answer to "+method+" "+target, func() bool {
		req := httptest.NewRequest(method, s.base+"/nacos/v1"+target, nil)
		req.RequestURI = ""
		req.Header.Set("Authorization", "Bearer "+s.token)
		req.Header.Set("betaIps", req.URL.Query().Get("betaIps"))
		resp, err := s.client.Do(req)
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		body, err = io.ReadAll(resp.Body)
		return err == nil && (resp.StatusCode == http.StatusOK || bytes.Contains(body, []byte("already exist")))
	}, func() string { return string(body) })
	return body
}

func (s side) instance(method, service, ip, more string) {
	s.t.Helper()
	s.must(method, "/ns/instance?port=8080&serviceName="+service+"&ip="+ip+more)
}

// list returns what a consumer gets.
func (s side) list(service string) []plan.Instance {
	s.t.Helper()
	var list nacos.List
	body := s.must("GET", "/ns/instance/list?healthyOnly=false&serviceName="+service)
	if err := json.Unmarshal(body, &list); err != nil {
		s.t.Fatal(err)
	}
	return list.Instances(apiv1.ServiceKey{})
}

// shows describes a list as IP*WEIGHT, with <SOURCE for a mirror and ! if unhealthy.
func (s side) shows(service string) string {
	var all []string
	for _, in := range s.list(service) {
		text := strings.TrimSuffix(fmt.Sprintf("%s*%.3g<%s", in.IP, in.Weight, in.Source()), "<")
		if !in.Healthy {
			text += "!"
		}
		all = append(all, text)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func (s side) await(service, want string) {
	s.t.Helper()
	shows := func() string { return s.shows(service) }
	wait.Until(s.t, "list "+want, func() bool { return shows() == want }, shows)
}

func sourceURL(base string) string { return strings.Replace(base, "http", "nacos", 1) }

// interceptor reports whether it has answered a request itself.
type interceptor func(http.ResponseWriter, *http.Request) bool

// front puts a proxy before s and returns its URL.
func (s side) front(intercept interceptor) string {
	target, _ := url.Parse(s.base)
	proxy := clitest.Relay(target)
	proxy.Transport = s.client.Transport
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	front := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !intercept(w, r) {
			proxy.ServeHTTP(w, r)
		}
	}))
	s.t.Cleanup(front.Close)
	return front.URL
}

// asNacos1 leaves a node as it is.
func asNacos1(http.ResponseWriter, *http.Request) bool { return false }

// asNacos3 turns off the v1 routes.
func asNacos3(w http.ResponseWriter, r *http.Request) bool {
	old := strings.HasPrefix(r.URL.Path, "/nacos/v1")
	if old {
		w.WriteHeader(http.StatusGone)
	}
	return old
}

// bothEditions runs a test against the v1 and against the v3 routes.
func bothEditions(t *testing.T, test func(t *testing.T, theirs, ours side, source string)) {
	for name, edition := range map[string]interceptor{"v1": asNacos1, "v3": asNacos3} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours := startPair(t)
				test(t, theirs, ours, sourceURL(theirs.front(edition)))
			})
		})
	}
}
