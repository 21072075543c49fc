package server_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// The classes of routes in testdata/anonymous.txt.
const public, use, administration = "public", "use", "administration"

// place is where a request comes from.
type place struct {
	peer    string
	host    string
	headers []string // `Name: value`
}

const firefox = "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"

var (
	ownMachine = place{peer: "127.0.0.1:1"}
	elsewhere  = place{peer: "192.0.2.7:1"}
	// impostor is another machine that claims to be the node's own.
	impostor = place{"192.0.2.7:1", "127.0.0.1:8848", []string{"X-Forwarded-For: 127.0.0.1", "X-Real-Ip: 127.0.0.1", "Forwarded: for=127.0.0.1"}}
	rebound  = place{"127.0.0.1:1", "evil.example.com:8848", []string{firefox}}
)

// serve sends a request without a body.
func (p place) serve(t *testing.T, node *server.Node, method, target string) *httptest.ResponseRecorder {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // for streams
	defer cancel()
	req := httptest.NewRequestWithContext(ctx, method, target, nil)
	req.RemoteAddr = p.peer
	req.Host = p.host
	for _, header := range p.headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	response := httptest.NewRecorder()
	node.Router().ServeHTTP(patient{response}, req)
	return response
}

// refused reports whether a request is turned away for lack of a login.
func (p place) refused(t *testing.T, node *server.Node, method, target string) bool {
	response := p.serve(t, node, method, target)
	return response.Code == http.StatusUnauthorized || response.Code == http.StatusForbidden && strings.Contains(response.Body.String(), "unknown user!")
}

// bearer is the header with a login token of a user.
func bearer(node *server.Node, name string) string {
	user, _ := node.State().Accounts().User(name)
	return "Authorization: Bearer " + auth.New(auth.Options{Accounts: node.State().Accounts}).Token(user)
}

// routeClasses are the rows of the table, by method and path.
func routeClasses(t *testing.T) map[string]string {
	classes := map[string]string{}
	for line := range strings.Lines(string(must(os.ReadFile("testdata/anonymous.txt")))) {
		row := strings.Fields(line)
		if len(row) == 0 || row[0] == "#" {
			continue
		}
		if len(row) != 3 || !slices.Contains([]string{public, use, administration}, row[0]) {
			t.Fatalf("bad row %q", line)
		}
		classes[row[1]+" "+row[2]] = row[0]
	}
	return classes
}

func TestEveryRoute_WithoutCredentials(t *testing.T) {
	onlyPublic, noAdministration, all := []string{public}, []string{public, use}, []string{public, use, administration}
	for name, mode := range map[string]struct {
		set        func(*server.Options)
		own, other []string
	}{
		"nothing set":  {func(*server.Options) {}, all, onlyPublic},
		"--auth=false": {func(o *server.Options) { o.AuthOff = true }, all, noAdministration},
		"--auth":       {func(o *server.Options) { o.Auth = true }, onlyPublic, onlyPublic},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				node := cluster.Start(t, 1, func(o *server.Options) {
					o.V1Compat = "2" // which has more routes
					mode.set(o)
				}).Leader().Node
				walkAnonymously(t, node, ownMachine, mode.own)
				walkAnonymously(t, node, elsewhere, mode.other)
				walkAnonymously(t, node, impostor, mode.other)
				walkAnonymously(t, node, rebound, onlyPublic)
			})
		})
	}
}

// walkAnonymously checks that exactly the routes of some classes are served.
func walkAnonymously(t *testing.T, node *server.Node, from place, served []string) {
	classes, walked := routeClasses(t), map[string]bool{}
	for _, route := range node.Router().(*gin.Engine).Routes() {
		name := strings.Replace(route.Method, http.MethodHead, http.MethodGet, 1) + " " + strings.TrimSuffix(route.Path, "/")
		class, listed := classes[name]
		if !listed {
			t.Errorf("testdata/anonymous.txt has no row for %s", name)
			continue
		}
		walked[name] = true
		if refused := from.refused(t, node, route.Method, route.Path); refused == slices.Contains(served, class) {
			t.Errorf("%s %s is of the class %s, and from %v refused is %t", route.Method, route.Path, class, from, refused)
		}
	}
	for name := range classes {
		if !walked[name] {
			t.Errorf("testdata/anonymous.txt has a row for %s, which is no route", name)
		}
	}
}

func TestOwnMachine_IsLoopbackWithoutAProxy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, func(o *server.Options) { o.TrustedProxies = []string{"127.0.0.9"} }).Leader().Node
		for _, peer := range []string{"127.0.0.1:1", "127.3.2.1:1", "[::1]:1", "[::ffff:127.0.0.1]:1"} {
			if (place{peer: peer}).refused(t, node, http.MethodGet, "/api/v1/users") {
				t.Errorf("%s is refused", peer)
			}
		}
		strangers := []place{{peer: "127.0.0.6:1"}, {peer: "[::ffff:127.0.0.6]:1"}, {peer: "[::6]:1"}, {peer: "127.0.0.9:1"}, {peer: "@"},
			{peer: "127.0.0.9:1", headers: []string{"X-Forwarded-For: 127.0.0.1"}}}
		for _, header := range []string{"X-Forwarded-For: 127.0.0.1", "X-Forwarded-For: ", "Forwarded: for=_a", "X-Real-IP: ::1", "Via: 1.1 a",
			"X-Forwarded-Host: a", "X-Forwarded-Proto: https"} {
			strangers = append(strangers, place{peer: "127.0.0.1:1", headers: []string{header}})
		}
		for _, from := range strangers {
			if !from.refused(t, node, http.MethodGet, "/api/v1/services") {
				t.Errorf("%v is served", from)
			}
		}
	})
}

func TestBrowser_NeedsALoginUnderAForeignName(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, func(o *server.Options) { o.ExternalURL = "https://Registry.example.com" })
		node := c.Leader().Node
		const target = "/nacos/v1/cs/configs?dataId=db&group=g"
		refused := func(host string, headers ...string) bool {
			return place{"127.0.0.1:1", host, headers}.refused(t, node, http.MethodGet, target)
		}
		for _, host := range []string{"127.0.0.1:8848", "[::1]:8848", "192.0.2.1", "localhost:8848", "app.localhost", "n1:8848", "nacos.prod.svc.cluster.local",
			"registry.example.com", "REGISTRY.example.com.:443", must(os.Hostname())} {
			if refused(host, firefox) {
				t.Errorf("a browser at %s is refused", host)
			}
		}
		for _, host := range []string{"evil.example.com", "registry.example.com.evil.example", "localhost.evil.example", "127.0.0.1.evil.example", "ai."} {
			if !refused(host, firefox) {
				t.Errorf("a browser at %s is served", host)
			}
		}
		// A page can replace its User-Agent and its Accept-Language, but not remove the latter.
		for _, sign := range []string{"Origin: http://evil.example.com", "Sec-Fetch-Site: same-origin", "Accept-Language: *", "Accept-Language: "} {
			if !refused("evil.example.com", "User-Agent: Nacos-Java-Client:v2.5.1", sign) {
				t.Errorf("a page that sends %q is served", sign)
			}
		}
		for _, program := range [][]string{nil, {"User-Agent: Nacos-Java-Client:v2.5.1"}, {"User-Agent: node", "Accept-Language: *", "Sec-Fetch-Mode: cors"},
			{"User-Agent: Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) WindowsPowerShell/5.1.22621"}} {
			if refused("nacos.example.com", program...) {
				t.Errorf("a program that sends %q is refused", program)
			}
		}
		if text := rebound.serve(t, node, http.MethodGet, target).Body.String(); !strings.Contains(text, "--external-url") {
			t.Errorf("the refusal names no remedy: %s", text)
		}
		if refused("evil.example.com", firefox, bearer(node, "admin")) {
			t.Error("a browser that has logged in is refused")
		}
	})
}

func TestNacosAdminRoutes_CanBeAdministration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, func(o *server.Options) { o.AuthOff, o.GuardNacosAdmin = true, true }).Leader().Node
		for name, class := range routeClasses(t) {
			method, path, _ := strings.Cut(name, " ")
			if !strings.HasPrefix(path, "/nacos/v3/") {
				continue
			}
			want := class == administration || class == use && strings.HasPrefix(path, "/nacos/v3/admin/")
			if elsewhere.refused(t, node, method, path) != want || ownMachine.refused(t, node, method, path) {
				t.Errorf("%s: only from another machine, refused should be %t", name, want)
			}
		}
		admin := place{peer: elsewhere.peer, headers: []string{bearer(node, "admin")}}
		if got := admin.serve(t, node, http.MethodGet, "/nacos/v3/admin/ns/service/list?pageNo=1&pageSize=1"); got.Code != http.StatusOK {
			t.Errorf("an administrator gets %d %s", got.Code, got.Body)
		}
	})
}

func TestRefusal_NamesTheRemediesThatFit(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, cluster.Idle).Leader().Node
		user, _ := node.State().Accounts().User("admin")
		expired := auth.New(auth.Options{Accounts: node.State().Accounts, TokenTTL: time.Second}).Token(user)
		time.Sleep(2 * time.Second)
		const list, opens = "/nacos/v1/ns/instance/list?serviceName=orders", "ROLLCALL_AUTH=false"
		for _, c := range []struct{ method, target, says, omits string }{
			{http.MethodGet, list, opens, "--user admin"},
			{http.MethodGet, list + "&accessToken=AUTH_DISABLED", opens, "--user admin"},
			{http.MethodPost, "/nacos/v1/auth/login?username=nacos&password=nacos", opens, "--user admin"},
			{http.MethodGet, list + "&accessToken=" + expired, "token expired!", opens},
			{http.MethodGet, "/api/v1/members?accessToken=a.b.c", "log in again", opens},
			{http.MethodGet, "/api/v1/backup", "rollcall login --user admin", opens},
		} {
			if text := elsewhere.serve(t, node, c.method, c.target).Body.String(); !strings.Contains(text, c.says) || strings.Contains(text, c.omits) {
				t.Errorf("%s: %s", c.target, text)
			}
		}
	})
}
