package inspect_test

import (
	"context"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// borrowingSite is a node whose namespace public falls back to its mirror west. Only the other site has the service tax.
type borrowingSite struct {
	*clitest.Shell
	east, west *cluster.Member
}

func startBorrowingSite(t *testing.T) *borrowingSite {
	start := func(l link.Link) *cluster.Cluster {
		l.Name, l.TTL = "sites", 2*time.Minute
		dial := func(ctx context.Context, _, address string) (net.Conn, error) {
			return memnet.Current().Dial(ctx, address)
		}
		return cluster.Start(t, 1, func(o *server.Options) { o.Links = link.Settings{Links: []link.Link{l}, Dial: dial} })
	}
	s := &borrowingSite{Shell: clitest.New(t, commands)}
	west := start(link.Link{Servers: []string{"http://127.0.0.1:1"}, Lend: []string{"public"}})
	s.west = west.Leader()
	s.east = start(link.Link{Servers: []string{s.west.HTTP}, Mirror: []link.Mirror{{From: "public", To: "west"}}}).Leader()
	t.Cleanup(west.Stop) // or the leak check of east would find the test's connection to west
	t.Setenv(cli.EnvName("addr"), s.east.HTTP)
	s.provide(s.west, "tax", "127.2.0.1")
	s.provide(s.east, "cart", "127.1.0.1")
	time.Sleep(10 * time.Second)
	s.Must("namespaces set public --fallback west --yes")
	return s
}

func (s *borrowingSite) provide(m *cluster.Member, service, ip string, more ...string) {
	m.MustRegister(service, ip, 80, append(more, cluster.Timeouts(5000, 3_600_000, 7_200_000))...)
}

// consume polls tax for a while.
func (s *borrowingSite) consume(d time.Duration, more string) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(5 * time.Second) {
		s.east.Must(s.T, http.MethodGet, "/nacos/v1/ns/instance/list", "serviceName=tax&app=billing"+more)
	}
}

// shows expects texts in a response, and the absence of those that begin with "!".
func (s *borrowingSite) shows(target string, texts ...string) {
	s.T.Helper()
	a, err := s.east.Call(http.MethodGet, target, "")
	if err != nil || a.Status != http.StatusOK {
		s.T.Fatal(target, a, err)
	}
	for _, want := range texts {
		if text, absent := strings.CutPrefix(want, "!"); strings.Contains(a.Body, text) == absent {
			s.T.Errorf("%s: want %s in %s", target, want, a.Body)
		}
	}
}

func TestMirror_IsNotTakenForLocalInstances(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startBorrowingSite(t)
		for _, all := range []string{"/nacos/prometheus", "/api/v1/sd", "/api/v1/applications", "/api/v1/weak-spots"} {
			s.shows(all, "127.1.0.1", "!127.2.0.1")
		}
		for _, named := range []string{"/nacos/prometheus/namespaceId/west", "/api/v1/sd?namespace=west", "/api/v1/applications?namespace=west"} {
			s.shows(named, "127.2.0.1")
		}
		s.shows("/api/v1/instances?namespace=west", `"link":"sites"`)
		s.provide(s.west, "tax", "127.2.0.2", "healthy=false")
		s.provide(s.west, "tax", "127.2.0.3", "enabled=false")
		s.consume(time.Second, "&namespaceId=dev")
		s.Must("problems")
		s.shows("/api/v1/explain?service=tax&ip=127.2.0.2", "unhealthy in the other cluster", "link sites, and is live", "!nothing probes")
		s.shows("/api/v1/explain?service=tax&ip=127.2.0.3&namespace=west", "disabled in the other cluster", "copied from another cluster")
		s.consume(time.Second, "&groupName=WRONG")
		s.shows("/api/v1/problems", "it has instances in group DEFAULT_GROUP", "!west")
	})
}

func TestMirror_IsAProblemUnlessItIsLive(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startBorrowingSite(t)
		s.west.Kill()
		s.consume(time.Minute, "")
		for _, scope := range []string{"", " -n public", " -n west", " tax -n public", " --kind mirror"} {
			if r := s.Exec("problems" + scope); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "stale, on link sites: ") {
				t.Errorf("%s: %+v", scope, r)
			}
		}
		s.Must("problems cart")
		s.Must("problems --kind down")
		s.shows("/api/v1/problems?namespace=dev", "!west")
		s.shows("/api/v1/explain?service=tax", "and is stale; its last contact was 1m")
		for _, d := range []time.Duration{70 * time.Second, 5 * time.Minute} { // also when the empty services have been cleaned up
			s.consume(d, "")
			s.shows("/api/v1/problems", `"total":1`, `"kind":"down","namespace":"public"`, "mirror_empty")
			s.shows("/api/v1/problems?namespace=public&service=tax", `"state":"expired"`)
			s.shows("/api/v1/explain?service=tax", "and is expired", "!other namespace")
		}
	})
}

func TestMirror_ALostServiceIsDownOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startBorrowingSite(t)
		s.provide(s.east, "tax", "127.1.0.2")
		s.east.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", "serviceName=tax&ip=127.1.0.2&port=80")
		s.consume(70*time.Second, "")
		s.Must("problems")
		s.west.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", "serviceName=tax&ip=127.2.0.1&port=80")
		s.consume(time.Second, "")
		s.shows("/api/v1/problems", `"total":1`, "mirror_empty", "!west")
		s.Must("services delete tax")
		s.Must("problems")
	})
}
