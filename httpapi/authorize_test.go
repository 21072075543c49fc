package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// newGuardedServer asks for accounts: admin, whose password is `root`, and alice with the
// password `secret`, whose role may read and write the namespace dev and read the service
// G@@shown of the default one.
func newGuardedServer(t testing.TB, change func(*Options)) (*Server, *fake) {
	t.Helper()
	s, f := newTestServer(t, func(o *Options) {
		o.Anonymous = everybody(anonymous.Nothing)
		o.Auth = auth.New(auth.Options{Accounts: o.Reader.Accounts, Cost: bcrypt.MinCost})
		if change != nil {
			change(o)
		}
	})
	user := func(name, password string) account.User {
		hash, err := s.opts.Auth.Hash(context.Background(), password)
		if err != nil {
			t.Fatal(err)
		}
		return account.User{Name: name, Hash: hash}
	}
	for _, c := range []command.Command{
		command.AuthInit{Key: auth.NewKey(), Admin: user("admin", "root")},
		command.UserCreate{User: user("alice", "secret")},
		command.RoleAdd{Binding: account.RoleBinding{Role: "dev", User: "alice"}},
		command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "dev:*:*", Action: "rw"}},
		command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: ":G:naming/shown", Action: "r"}},
		command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "Dev"}},
	} {
		if _, err := f.Propose(context.Background(), c); err != nil {
			t.Fatal(err)
		}
	}
	return s, f
}

func tokenOf(t testing.TB, s *Server, name string) string {
	t.Helper()
	u, found := s.opts.Reader.Accounts().User(name)
	if !found {
		t.Fatalf("no user %s", name)
	}
	return s.opts.Auth.Token(u)
}

// A restarted node told the holder of a good token to log in again, until it had its accounts.
func TestNodeThatIsNotReady_CallsNoTokenInvalid(t *testing.T) {
	t.Parallel()
	ahead, _ := newGuardedServer(t, nil)
	s, f := newTestServer(t, func(o *Options) { o.Anonymous = everybody(anonymous.Nothing) })
	status := "/api/v1/status?accessToken=" + tokenOf(t, ahead, "alice")
	f.notReady = registry.ErrNotReady
	if w := do(s, http.MethodGet, status); w.Code != http.StatusServiceUnavailable {
		t.Errorf("before it is ready: %d %s", w.Code, w.Body)
	}
	f.notReady = nil
	if w := do(s, http.MethodGet, status); w.Code != http.StatusUnauthorized {
		t.Errorf("ready, and still without the account: %d %s", w.Code, w.Body)
	}
}

// target is a route's path with something for its parameter.
func target(rt request.Route) string { return strings.Replace(rt.Path, ":key", "G%40%40a", 1) }

// Every route declares what it asks for, and with accounts none but login and the probes
// answers without: not to magic names of clients, made-up headers or bad tokens. Requests
// with the User-Agent of a server were trusted (alibaba/nacos #3237, #4593, CVE-2021-29441).
func TestAuth_EveryRouteIsGuarded(t *testing.T) {
	t.Parallel()
	s, f := newGuardedServer(t, nil)
	proposed := len(f.proposed)
	open := map[string]bool{"/livez": true, "/readyz": true, "/nacos/actuator/health": true, "/nacos/serverlist": true,
		request.ConsolePrefix + "/health/liveness": true, request.ConsolePrefix + "/health/readiness": true,
		request.V2ConsolePrefix + "/health/liveness": true, request.V2ConsolePrefix + "/health/readiness": true,
		"/nacos/v3/admin/core/state/liveness": true, "/nacos/v3/admin/core/state/readiness": true,
		"/nacos/v3/console/health/liveness": true, "/nacos/v3/console/health/readiness": true,
		"/nacos/v3/auth/user/admin": true, request.AuthPrefix + "/admin": true, request.AuthPrefix + "/users/admin": true,
		"/nacos/v3/auth/user/login":   true,
		request.AuthPrefix + "/login": true, request.AuthPrefix + "/users/login": true}
	disguises := []http.Header{
		{}, {"User-Agent": {"Nacos-Server"}}, {"User-Agent": {"nacos-server"}}, {"User-Agent": {"Nacos-Server/1.4"}},
		{"Serveridentity": {"security"}}, {"X-Forwarded-For": {"127.0.0.1"}}, {"Authorization": {"Bearer x.y.z"}},
		{"Authorization": {"Bearer AUTH_DISABLED"}}, {"Authorization": {"Basic OmE="}},
	}
	guessed := make(map[request.Access]bool) // a wrong password once for each: they are slow
	for _, rt := range registryRoutes(s) {
		if rt.Access.Right == request.RightUndeclared {
			t.Errorf("%s %s declares no permission", rt.Method, rt.Path)
		}
		if open[rt.Path] != (rt.Access.Right == request.RightNone) {
			t.Errorf("%s %s: open is %t", rt.Method, rt.Path, rt.Access.Right == request.RightNone)
		}
		if open[rt.Path] {
			continue
		}
		for _, path := range []string{target(rt), target(rt) + "/"} {
			if strings.HasPrefix(path, request.V3Prefix) && strings.HasSuffix(path, "/") {
				continue // no route: 404
			}
			tried := disguises
			if !guessed[rt.Access] {
				guessed[rt.Access] = true
				tried = append(slices.Clone(disguises), http.Header{"Authorization": {"Basic YWRtaW46eA=="}})
			}
			for _, h := range tried {
				req := httptest.NewRequest(rt.Method, path+"?serviceName=G%40%40shown&ip=10.0.0.1&port=80", nil)
				req.Header = h
				req.RemoteAddr = fmt.Sprintf("192.0.2.%d:1", len(guessed))
				w := httptest.NewRecorder()
				s.Handler().ServeHTTP(w, req)
				status, text := http.StatusForbidden, `"error":"Forbidden"`
				if strings.HasPrefix(path, "/api/") {
					status, text = http.StatusUnauthorized, `"code":"unauthenticated"`
				}
				if w.Code != status || !strings.Contains(w.Body.String(), text) {
					t.Errorf("%s %s with %v: %d %s", rt.Method, path, h, w.Code, w.Body)
				}
			}
		}
	}
	if len(f.proposed) != proposed {
		t.Errorf("proposed %v", f.proposed[proposed:])
	}
}

func ask(s *Server, method, target, token string) *httptest.ResponseRecorder {
	req := httptest.NewRequest(method, target, nil)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, req)
	return w
}

func TestAuth_Permissions(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	admin, alice := tokenOf(t, s, "admin"), tokenOf(t, s, "alice")
	const instance = request.NamingPrefix + "/instance?ip=10.0.0.1&port=80&"
	const list = request.NamingPrefix + "/instance/list?"
	for _, tc := range []struct {
		method, target string
		alice          int
	}{
		{"POST", instance + "serviceName=a&namespaceId=dev", 200},
		{"POST", instance + "serviceName=a", 403},
		{"POST", instance + "serviceName=a&namespaceId=prod", 403},
		{"PUT", request.NamingPrefix + "/instance/beat?serviceName=a&namespaceId=dev&ip=10.0.0.1&port=80", 200},
		{"PUT", request.NamingPrefix + "/instance/beat?serviceName=a&ip=10.0.0.1&port=80", 403},
		{"GET", list + "serviceName=a&namespaceId=dev", 200},
		{"GET", list + "serviceName=G%40%40shown", 200},
		{"GET", list + "serviceName=shown&groupName=G", 200},
		{"GET", list + "dom=G%40%40shown", 200},
		{"GET", list + "serviceName=G%40%40hidden", 403},
		{"POST", instance + "serviceName=G%40%40shown", 403},
		{"POST", request.V2NamingPrefix + "/instance?ip=10.0.0.1&port=80&serviceName=a&namespaceId=dev", 200},
		{"POST", request.V2NamingPrefix + "/instance?ip=10.0.0.1&port=80&serviceName=a", 403},
		{"GET", request.V2NamingPrefix + "/instance/statuses/dev%23%23G%40%40a", 200},
		{"GET", request.V2NamingPrefix + "/instance/statuses/G%40%40a", 403},
		{"GET", request.NamingPrefix + "/instance/statuses?key=dev%23%23DEFAULT_GROUP%40%40a", 200},
		{"GET", request.NamingPrefix + "/instance/statuses?key=G%40%40a&namespaceId=dev&serviceName=a", 403},
		{"GET", "/nacos/v3/client/ns/instance/list?serviceName=shown&groupName=G", 200},
		{"GET", "/nacos/v3/client/ns/instance/list?serviceName=G%40%40shown", 403}, // another service in v3
		{"POST", "/nacos/v3/client/ns/instance?serviceName=shown&groupName=G&ip=10.0.0.1&port=80", 403},
		{"GET", "/nacos/v3/admin/ns/service/list?serviceName=shown&groupName=G", 403},
		{"GET", "/nacos/v3/admin/ns/client/list?namespaceId=dev", 403},
		// a service that may be read does not open the namespace that it is in
		{"GET", request.NamingPrefix + "/service/list?pageNo=1&pageSize=1&serviceName=G%40%40shown", 403},
		{"GET", request.NamingPrefix + "/service/list?pageNo=1&pageSize=1&namespaceId=dev", 200},
		{"GET", request.NamingPrefix + "/catalog/services?pageNo=1&pageSize=1&serviceName=G%40%40shown", 403},
		{"GET", request.NamingPrefix + "/service/subscribers?serviceName=G%40%40shown", 403},
		{"GET", request.NamingPrefix + "/service/names?namespaceId=dev", 200},
		{"GET", request.NamingPrefix + "/service/names", 403},
		{"GET", request.NamingPrefix + "/api/allDomNames?namespaceId=dev", 403},
		{"GET", request.NamingPrefix + "/api/srvIPXT?dom=hidden&serviceName=G%40%40shown", 403},
		{"GET", request.NamingPrefix + "/api/srvIPXT?dom=G%40%40shown&serviceName=hidden", 200},
		{"GET", "/api/v1/watch?namespace=prod&namespaceId=dev", 403},
		// a watch of one service needs no more than that service
		{"GET", "/api/v1/watch?group=G&service=shown&wait=0s", 503},
		{"GET", "/api/v1/watch?serviceName=G%40%40shown&wait=0s", 503},
		{"GET", "/api/v1/watch?group=G&service=hidden&wait=0s", 403},
		{"GET", "/api/v1/watch?service=shown&wait=0s", 403},
		{"GET", "/api/v1/watch?group=G&services=shown*&wait=0s", 403},
		{"GET", "/api/v1/watch?group=G&service=shown&services=*&wait=0s", 400},
		{"GET", "/api/v1/watch?group=*&service=G%40%40shown&wait=0s", 400},
		{"GET", "/api/v1/watch?group=G&service=shown&namespace=prod&wait=0s", 403},
		{"GET", "/api/v1/watch?namespace=dev&services=*&wait=0s", 503},
		{"GET", request.V2NamingPrefix + "/client/list?namespaceId=dev", 403},
		// what shows nothing of a namespace
		{"GET", request.NamingPrefix + "/operator/metrics", 200},
		{"GET", request.ConsolePrefix + "/server/state", 200},
		{"GET", request.ConsolePrefix + "/namespaces", 200},
		{"GET", "/metrics", 200},
		// what only administrators may
		{"PUT", request.NamingPrefix + "/operator/switches?entry=check&value=true", 403},
		{"POST", request.ConsolePrefix + "/namespaces?customNamespaceId=x&namespaceName=x", 403},
		{"GET", request.AuthPrefix + "/users?pageNo=1&pageSize=10", 403},
		{"POST", request.AuthPrefix + "/users?username=eve&password=x", 403},
		{"PUT", request.AuthPrefix + "/users?username=admin&newPassword=x", 403},
		{"DELETE", request.AuthPrefix + "/users?username=bob", 403},
		{"PUT", request.CorePrefix + "/ops/log?logName=x&logLevel=info", 403},
	} {
		refusal := `"message":"authorization failed!"`
		if strings.HasPrefix(tc.target, "/api/v1/") {
			refusal = `"code":"forbidden"`
		}
		if w := ask(s, tc.method, tc.target, alice); w.Code != tc.alice {
			t.Errorf("alice %s %s: %d %s, want %d", tc.method, tc.target, w.Code, w.Body, tc.alice)
		} else if tc.alice == 403 && !strings.Contains(w.Body.String(), refusal) {
			t.Errorf("alice %s %s: %s", tc.method, tc.target, w.Body)
		}
		if strings.Contains(tc.target, "watch") || strings.Contains(tc.target, "newPassword") {
			continue // a stream; a change that ends admin's token
		}
		if w := ask(s, tc.method, tc.target, admin); w.Code == 403 {
			t.Errorf("admin %s %s: %d %s", tc.method, tc.target, w.Code, w.Body)
		}
	}
}

// Credentials may be in the header, in the query or in a form.
func TestAuth_Sources(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	token := tokenOf(t, s, "alice")
	const path = request.NamingPrefix + "/instance/list"
	query := "serviceName=a&namespaceId=dev"
	for name, tc := range map[string]struct {
		query, form, header string
		want                string
	}{
		"header":              {query, "", "Bearer " + token, ""},
		"header, small":       {query, "", "bearer " + token, ""},
		"query":               {query + "&accessToken=" + token, "", "", ""},
		"form":                {query, "accessToken=" + token, "", ""},
		"password":            {query + "&username=alice&password=secret", "", "", ""},
		"password in a form":  {query, "username=alice&password=secret", "", ""},
		"basic":               {query, "", "Basic YWxpY2U6c2VjcmV0", ""},
		"nothing":             {query, "", "", "unknown user!"},
		"user alone":          {query + "&username=alice", "", "", "unknown user!"},
		"wrong password":      {query + "&username=alice&password=x", "", "", "unknown user!"},
		"a bad token":         {query + "&accessToken=x", "", "", "token invalid!"},
		"a bad header counts": {query + "&accessToken=" + token, "", "Bearer x", "token invalid!"},
	} {
		req := httptest.NewRequest(http.MethodGet, path+"?"+tc.query, strings.NewReader(tc.form))
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if tc.header != "" {
			req.Header.Set("Authorization", tc.header)
		}
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, req)
		if tc.want == "" && w.Code != 200 || tc.want != "" && (w.Code != 403 || !strings.Contains(w.Body.String(), `"message":"`+tc.want+`"`)) {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
}

func TestAuth_Login(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	s, _ := newGuardedServer(t, func(o *Options) {
		o.Logger = hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: &log})
	})
	login := func(user, password, from string) *httptest.ResponseRecorder {
		req := httptest.NewRequest(http.MethodPost, request.AuthPrefix+"/login", strings.NewReader(url.Values{"username": {user}, "password": {password}}.Encode()))
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		req.Header.Set("X-Forwarded-For", "203.0.113.9") // of no account
		req.RemoteAddr = from + ":1234"
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, req)
		return w
	}
	w := login("alice", "secret", "192.0.2.1")
	token, found := strings.CutPrefix(w.Header().Get("Authorization"), "Bearer ")
	if want := `{"accessToken":"` + token + `","tokenTtl":18000,"globalAdmin":false,"username":"alice"}`; !found || w.Body.String() != want {
		t.Errorf("login: %s, want %s", w.Body, want)
	}
	if w := ask(s, http.MethodGet, request.NamingPrefix+"/service/names?namespaceId=dev", token); w.Code != 200 {
		t.Errorf("with that token: %d", w.Code)
	}
	if w := login("admin", "root", "192.0.2.1"); !strings.Contains(w.Body.String(), `"globalAdmin":true`) {
		t.Errorf("login of admin: %s", w.Body)
	}
	for range 7 {
		if w := login("alice", "guessed-word", "192.0.2.7"); w.Code != http.StatusForbidden {
			t.Fatalf("wrong password: %d %s", w.Code, w.Body)
		}
	}
	if w := login("alice", "secret", "192.0.2.7"); w.Code != 200 {
		t.Errorf("right password after wrong ones: %d %s", w.Code, w.Body)
	}
	if w := login("alice", "secret", "192.0.2.8"); w.Code != 200 {
		t.Errorf("right password from another address: %d %s", w.Code, w.Body)
	}
	if w := login("admin", "root", "192.0.2.7"); w.Code != 200 {
		t.Errorf("another user: %d %s", w.Code, w.Body)
	}
	for range 6 {
		login("secret-as-name\n2026-12-01T00:00:00.000Z [ERROR] http: forged\x1b[2J", "guessed-word", "192.0.2.9")
	}
	for range 5 { // slowed as well, and no more lines for one address
		login("mallory", "guessed-word", "192.0.2.9")
	}
	for line := range strings.Lines(log.String()) {
		if !strings.HasPrefix(line, "20") || strings.Contains(line, "\x1b") || strings.Contains(line, "forged") {
			t.Errorf("the log has the line %q", line)
		}
	}
	if text := log.String(); strings.Contains(text, "secret") || strings.Contains(text, "guessed-word") || strings.Contains(text, token) ||
		strings.Count(text, "too many wrong passwords") != 2 {
		t.Errorf("log:\n%s", text)
	}
}

// A user changes the own password; the tokens of the old one end.
func TestAuth_OwnPassword(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	alice := tokenOf(t, s, "alice")
	if w := ask(s, http.MethodPut, request.AuthPrefix+"/users?username=alice&newPassword=other", alice); w.Code != 200 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if w := ask(s, http.MethodGet, request.NamingPrefix+"/service/names?namespaceId=dev", alice); !strings.Contains(w.Body.String(), "token invalid!") {
		t.Errorf("the old token: %d %s", w.Code, w.Body)
	}
	if w := ask(s, http.MethodGet, request.NamingPrefix+"/service/names?namespaceId=dev&username=alice&password=other", ""); w.Code != 200 {
		t.Errorf("the new password: %d %s", w.Code, w.Body)
	}
}

// TestNewPasswordThatBcryptCuts_IsRefused: of a password of more than 72 bytes, or with a
// zero byte, others than it opened the account.
func TestNewPasswordThatBcryptCuts_IsRefused(t *testing.T) {
	t.Parallel()
	s, f := newGuardedServer(t, nil)
	admin, proposed := tokenOf(t, s, "admin"), len(f.proposed)
	for _, bad := range []string{strings.Repeat("x", auth.MaxPassword+1), "a%00a", "%00"} {
		for method, field := range map[string]string{http.MethodPost: "password", http.MethodPut: "newPassword"} {
			w := ask(s, method, request.AuthPrefix+"/users?username=alice&"+field+"="+bad, admin)
			if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "caused: "+field+" ") || strings.Contains(w.Body.String(), "xxx") {
				t.Errorf("%s of %.8s: %d %s", method, bad, w.Code, w.Body)
			}
		}
		w := ask(s, http.MethodPost, request.AuthPrefix+"/login?username=alice&password="+bad, "")
		if w.Code != http.StatusForbidden || w.Body.String() != "unknown user!" {
			t.Errorf("login with %.8s: %d %s", bad, w.Code, w.Body)
		}
	}
	if len(f.proposed) != proposed {
		t.Errorf("proposed %v", f.proposed[proposed:])
	}
}

func TestPermissionForOneService_DoesNotCoverNamesWithAThirdPart(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	for _, target := range []string{
		"/nacos/v3/client/ns/instance/list?groupName=G&serviceName=shown@@other",
		"/nacos/v1/ns/instance/list?serviceName=G@@shown@@other",
	} {
		if w := ask(s, "GET", target, tokenOf(t, s, "alice")); w.Code != http.StatusForbidden {
			t.Errorf("%s: %d %s", target, w.Code, w.Body)
		}
	}
}

func TestProbeCredentials_AreHiddenFromReaders(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	const service = "?groupName=G&serviceName=shown"
	send := func(user, method, target string) string {
		w := ask(s, method, "/nacos/"+target, tokenOf(t, s, user))
		if w.Code != http.StatusOK {
			t.Fatalf("%s %s: %d %s", method, target, w.Code, w.Body)
		}
		return w.Body.String()
	}
	send("admin", "POST", "v1/ns/instance"+service+"&ip=10.0.0.1&port=80&ephemeral=false")
	for _, checker := range []string{
		`{"type":"HTTP","path":"/","headers":"Authorization:hunter2"}`,
		`{"type":"MYSQL","user":"u","pwd":"hunter2","cmd":"select 1"}`,
	} {
		send("admin", "PUT", "v1/ns/cluster"+service+
			"&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&healthChecker="+url.QueryEscape(checker))
		for _, path := range []string{"v1/ns/service", "v1/ns/catalog/service", "v2/ns/service", "v3/admin/ns/service"} {
			for _, user := range []string{"alice", "admin"} {
				if body := send(user, "GET", path+service); strings.Contains(body, "hunter2") != (user == "admin") {
					t.Errorf("%s gets from %s: %s", user, path, body)
				}
			}
		}
	}
}
