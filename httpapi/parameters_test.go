package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// routeCase is a route of testdata/parameters.txt with a request that it answers.
type routeCase struct {
	method, target string
	params         []paramCase
}

// paramCase is one optional parameter with a value that counts and one that does not.
type paramCase struct{ name, valid, wrong, outcome string }

func readParameters(t *testing.T) (cases []routeCase) {
	t.Helper()
	text, err := os.ReadFile("testdata/parameters.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(string(text), "\n") {
		switch {
		case line == "" || line[0] == '#':
		case line[0] != ' ':
			method, target, _ := strings.Cut(line, " ")
			cases = append(cases, routeCase{method: method, target: target})
		default:
			name, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
			p := paramCase{name: name}
			if valid, free := strings.CutSuffix(rest, " free"); free {
				p.valid = valid
			} else if parts := strings.Split(rest, " | "); len(parts) == 3 {
				p.valid, p.wrong, p.outcome = parts[0], parts[1], parts[2]
			} else {
				t.Fatalf("line %q", line)
			}
			last := &cases[len(cases)-1]
			last.params = append(last.params, p)
		}
	}
	return cases
}

// parameterServer takes the requests of one route. Its routing table costs far more than a request.
type parameterServer struct {
	*Server
	fake   *fake
	pusher *fakePusher
}

func newParameterServer(t *testing.T) parameterServer {
	p := new(fakePusher)
	s, f := newTestServer(t, func(o *Options) { o.Pusher = p })
	return parameterServer{s, f, p}
}

// renew leaves a service with instances of several kinds, one without any, a namespace and an account.
func (s parameterServer) renew(t *testing.T) {
	t.Helper()
	f := s.fake
	f.reset()
	*s.pusher = fakePusher{}
	for _, c := range []command.Command{
		put("svc", "10.0.0.1", "DEFAULT", true), put("svc", "10.0.0.2", "c1", false), put("svc", "10.0.0.3", "none", true),
		command.ClusterUpdate{Key: registry.NewServiceKey("", "", "svc"), Cluster: registry.Cluster{Name: "none", Checker: registry.Checker{Type: registry.CheckNone}}},
		command.ServiceCreate{Key: registry.NewServiceKey("", "", "empty")},
		command.NamespaceCreate{Namespace: registry.Namespace{ID: "ns1", Name: "one"}},
		command.UserCreate{User: account.User{Name: "alice", Hash: "$2a$10$aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}},
		command.RoleAdd{Binding: account.RoleBinding{Role: "r", User: "alice"}},
		command.PermissionAdd{Permission: account.Permission{Role: "r", Resource: "public:*:*", Action: "r"}},
	} {
		if _, err := f.Propose(t.Context(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	f.proposed = nil
}

func put(service, ip, cluster string, healthy bool) command.Register {
	return command.Register{Service: registry.NewServiceKey("", "", service), Spec: registry.Spec{
		Address: registry.Address{IP: ip, Port: 80, Cluster: cluster}, Weight: 1, Healthy: healthy, Enabled: true, Ephemeral: true,
	}}
}

// hashes are those of passwords, new with each.
var hashes = regexp.MustCompile(`Hash:[^ }]*`)

// outcomeOf is what a request does to a fresh state: the answer, what it asks the
// pusher, and the commands.
func (s parameterServer) outcomeOf(t *testing.T, c routeCase, extra, form string) string {
	t.Helper()
	s.renew(t)
	f, p := s.fake, s.pusher
	target := c.target
	if extra != "" {
		sep := "?"
		if strings.Contains(target, "?") {
			sep = "&"
		}
		target += sep + extra
	}
	req := httptest.NewRequest(c.method, target, strings.NewReader(form))
	if form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	req.Header.Set("User-Agent", "Nacos-Go-Client:v1.0.1")
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, req)
	commands := fmt.Sprintf(" %+v %+v %t %t", p.subs, p.query, p.all, p.reset)
	for _, command := range f.proposed {
		commands += fmt.Sprintf(" %T%s", command, dump(command))
	}
	return fmt.Sprintf("%d %s%s", w.Code, Moving(w.Body.String()), hashes.ReplaceAllString(commands, ""))
}

// dump shows a command with what its pointers point to.
func dump(c command.Command) string {
	if e, ok := c.(command.Envelope); ok {
		text, _ := json.Marshal(e)
		return string(text)
	}
	if p, ok := c.(command.Patch); ok {
		text := fmt.Sprintf("%v", p.Key)
		for _, v := range []any{p.Weight, p.Enabled, p.Healthy, p.App, p.Metadata} {
			switch v := v.(type) {
			case *float64:
				text += deref(v)
			case *bool:
				text += deref(v)
			case *string:
				text += deref(v)
			case *registry.Metadata:
				text += deref(v)
			}
		}
		return text
	}
	return fmt.Sprintf("%+v", c)
}

func deref[T any](v *T) string {
	if v == nil {
		return " -"
	}
	return fmt.Sprintf(" %v", *v)
}

func pair(name, value string) string { return name + "=" + url.QueryEscape(value) }

// Every optional parameter of every route, absent, empty, wrong and doubled: a list with
// isCheck had hosts, and PUT /v2/ns/health had codes of its own.
func TestParameters_AbsentEmptyWrongDoubled(t *testing.T) {
	t.Parallel()
	for _, c := range readParameters(t) {
		t.Run(c.method+" "+c.target, func(t *testing.T) {
			t.Parallel()
			s := newParameterServer(t)
			absent := s.outcomeOf(t, c, "", "")
			if !strings.HasPrefix(absent, "200 ") {
				t.Fatalf("the request itself is answered %s", absent)
			}
			for _, p := range c.params {
				p.check(t, s, c, absent)
			}
		})
	}
}

func (p paramCase) check(t *testing.T, s parameterServer, c routeCase, absent string) {
	t.Helper()
	if got := s.outcomeOf(t, c, p.name+"=", ""); got != absent {
		t.Errorf("%s empty:\n got %s\nwant %s", p.name, got, absent)
	}
	valid := s.outcomeOf(t, c, pair(p.name, p.valid), "")
	if !strings.HasPrefix(valid, "200 ") {
		t.Errorf("%s=%s: %s", p.name, p.valid, valid)
	}
	if p.outcome == "" {
		return
	}
	if got := s.outcomeOf(t, c, pair(p.name, p.valid)+"&"+pair(p.name, p.wrong), ""); got != valid {
		t.Errorf("%s doubled:\n got %s\nwant %s", p.name, got, valid)
	}
	if got := s.outcomeOf(t, c, pair(p.name, p.valid), pair(p.name, p.wrong)); got != valid {
		t.Errorf("%s in the form once more:\n got %s\nwant %s", p.name, got, valid)
	}
	wrong := s.outcomeOf(t, c, pair(p.name, p.wrong), "")
	if other, same := strings.CutPrefix(p.outcome, "as "); same {
		want := absent
		if other != "-" {
			want = s.outcomeOf(t, c, pair(p.name, other), "")
		}
		if wrong != want {
			t.Errorf("%s=%s:\n got %s\nwant %s", p.name, p.wrong, wrong, want)
		}
		return
	}
	status, part, _ := strings.Cut(p.outcome, " ")
	if !strings.HasPrefix(wrong, status+" ") || !strings.Contains(wrong, part) {
		t.Errorf("%s=%s: %s, want %s", p.name, p.wrong, wrong, p.outcome)
	}
}

// A route that is added without its parameters is noticed.
func TestParameters_EveryRouteIsListed(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, nil)
	listed := map[string]bool{"PUT /nacos/v3/admin/core/cluster/lookup": true} // it always refuses
	for _, c := range readParameters(t) {
		path, _, _ := strings.Cut(c.target, "?")
		listed[c.method+" "+path] = true
	}
	// Paths of routes that exist twice, and where they are listed.
	twice := strings.NewReplacer("/ns/ops/", "/ns/operator/", "/v1/ns/api/list", "/v1/ns/instance/list", "/v1/ns/api/statuses", "/v1/ns/instance/statuses",
		"/v1/ns/api/beat", "/v1/ns/instance/beat", "/v1/ns/api/metadata", "/v1/ns/instance/metadata", "/auth/users", "/auth",
		"/statuses/:key", "/statuses/DEFAULT_GROUP%40%40svc")
	for _, rt := range registryRoutes(s) {
		path := strings.NewReplacer(":namespace", "public", "/service/:key", "/service/svc").Replace(rt.Path)
		if !strings.HasPrefix(path, "/nacos/") || rt.Method == http.MethodHead {
			continue
		}
		if strings.HasPrefix(path, "/nacos/v2/ns/operator") {
			path = strings.Replace(path, "/operator/", "/ops/", 1)
		} else if strings.HasPrefix(path, "/nacos/v1/") || strings.Contains(path, ":key") {
			path = twice.Replace(path)
		}
		if path == "/nacos/v1/ns/api" {
			path = "/nacos/v1/ns/instance"
		}
		if !listed[rt.Method+" "+path] {
			t.Errorf("testdata/parameters.txt has no %s %s", rt.Method, path)
		}
	}
}
