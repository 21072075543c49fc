package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// example is a well-formed call of an operation, with its required parameters and fields.
func example(op operation, user string) call {
	query := url.Values{}
	for _, ref := range op.Parameters {
		if p := ref.Value; p.Required {
			query.Set(p.Name, strings.Trim(fmt.Sprint(exampleOf(p.Schema.Value)), "[]")) // a list has one item
		}
	}
	if op.path == "/watch" {
		query = url.Values{"service": {"orders"}, "wait": {"0s"}}
	}
	r := call{user: user, method: op.method, target: op.path + "?" + query.Encode()}
	if s := bodySchema(op); s != nil {
		r.body = string(must(json.Marshal(exampleOf(s))))
	}
	return r
}

func bodySchema(op operation) *openapi3.Schema {
	if op.RequestBody == nil || op.RequestBody.Value.Content["application/json"] == nil {
		return nil
	}
	return op.RequestBody.Value.Content["application/json"].Schema.Value
}

func exampleOf(s *openapi3.Schema) any {
	switch {
	case s.Default != nil:
		return s.Default
	case len(s.Examples) > 0:
		return s.Examples[0]
	case len(s.Enum) > 0:
		return s.Enum[0]
	case s.Type.Is("object"):
		fields := map[string]any{}
		for _, name := range s.Required {
			fields[name] = exampleOf(s.Properties[name].Value)
		}
		return fields
	case s.Type.Is("array"):
		return []any{exampleOf(s.Items.Value)}
	case s.Type.Is("boolean"):
		return true
	case s.Type.Is("integer"), s.Type.Is("number"):
		return 1
	}
	return "text"
}

// seed makes the instance that examples name, with an override and a subscriber.
func seed(c *client) {
	for _, r := range []call{
		{method: "POST", target: "/configs/plan", body: `{"changes":[{"action":"publish","dataId":"shop.yaml","content":"orders: 1"}]}`},
		{method: "GET", target: "/configs/namespace"},
		{method: "POST", target: "/configs/changes", body: `{"changes":[{"action":"publish","dataId":"shop.yaml","content":"orders: 1"}]}`},
		{method: "POST", target: "/nacos/v3/admin/ai/mcp?serverSpecification=" + url.QueryEscape(`{"name":"weather","version":"1","protocol":"stdio","description":"orders"}`)},
		{method: "PUT", target: "/switch?name=check", body: `{"value":"false"}`},
		{method: "PUT", target: "/instance?service=orders&ip=10.0.0.1&port=8080"},
		{method: "PUT", target: "/override?service=orders&ip=10.0.0.1&port=8080", body: `{"weight":2}`},
		{method: "GET", target: "/nacos/v1/ns/instance/list?serviceName=orders&udpPort=9&clientIP=127.0.0.1",
			headers: []string{"User-Agent: Nacos-Java-Client:v1.4.7"}},
	} {
		r.user = "admin"
		c.await(r, 200, "")
	}
}

// A new route must refuse a user without roles unless it is listed here.
var (
	openToAnybody = []string{"POST /login", "GET /openapi.json", "GET /sign-in", "POST /oidc/start", "GET /oidc/callback", "POST /oidc/finish"}
	openToUsers   = []string{
		"/status", "/cluster", "/leases", "/members", "/switches", "/whoami", "/budget", "/quotas",
		"/namespaces", "/services", "/instances", "/overrides", "/events", "/explain", "/subscribers", "/drain/plan", "/configs", "/configs/listeners",
		"/configs/changes", "/configs/drafts", "/configs/usage", "/problems", "/mistakes", "/weak-spots", "/applications", "/changes", "/standing-drains", "/host/drain/wait", "/link", "/links",
	}
)

func TestEveryRoute_ChecksPermissions(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withAccounts(t, exampleLink)
		seed(c)
		c.tokens["forger"] = "x.y.z"
		for _, op := range operations() {
			if op.path == "/configs/draft" || op.path == "/configs/draft/approve" {
				made := c.await(call{user: "admin", method: "POST", target: "/configs/drafts", body: `{"changes":[{"action":"delete","dataId":"shop.yaml"}]}`}, 200, "")
				target := fmt.Sprint(op.path, "?id=", decode[apiv1.ConfigDraftResult](made).Draft.ID)
				c.await(call{user: "admin", method: "GET", target: strings.Replace(target, "/approve", "", 1)}, 200, "")
				for user, status := range map[string]int{"": 401, "forger": 401, "bob": 404} { // as for one that does not exist
					c.await(call{user: user, method: op.method, target: target}, status, "")
				}
				continue
			}
			if op.method == "GET" && op.path != "/oidc/callback" { // which needs a provider, see test/integration/signin
				c.await(example(op, "admin"), 200, "")
			}
			if op.path == "/backup/restore" {
				file := c.await(call{user: "admin", method: "GET", target: "/backup"}, 200, "").Body
				c.await(call{"admin", op.method, op.path, file, []string{"Content-Type: application/octet-stream"}}, 200, "")
			}
			if slices.Contains(openToAnybody, op.String()) {
				continue
			}
			want := map[string]int{"": 401, "forger": 401, "bob": 403}
			if op.method == "GET" && slices.Contains(openToUsers, op.path) {
				want["bob"] = 200
			}
			switch op.path {
			case "/configs/export", "/application", "/host/drain":
				want["bob"] = 404 // he may read none
			case "/configs/secrets":
				want["bob"] = 200 // it reads only the text that he sends
			case "/batch":
				want["bob"] = 200 // each write has an outcome of its own; see batch.txt
			case "/plan":
				want["bob"] = 400 // its example names no change; see TestPlan_ShowsNothingThatTheCallerMayNotRead
			case "/configs/import":
				want["bob"] = 415 // permissions go by what the zip holds, see TestNativeImport
			}
			if op.path == "/logout" {
				delete(want, "bob") // every user may, and he needs his token
			}
			for user, status := range want {
				r := example(op, user)
				a := c.insist(r)
				if a.Status != status {
					t.Errorf("%s as %q: %d %s, want %d", op, user, a.Status, a.Body, status)
					if user == "bob" && op.method == http.MethodGet && a.Status == http.StatusOK {
						t.Log("check his permission; only a route that filters what it returns belongs in openToUsers")
					}
				}
				named := r.target
				if op.path == "/batch" { // its targets are in the body
					named = r.body
				}
				for _, hidden := range []string{"orders", "10.0.0.1"} {
					if strings.Contains(a.Body, hidden) && !strings.Contains(named, hidden) {
						t.Errorf("%s shows %s to %q: %s", op, hidden, user, a.Body)
					}
				}
			}
		}
	})
}

func TestCrossSiteChanges_AreRefusedWithAccountsOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newClient(t, cluster.Start(t, 1, nil).Leader())
		changes := []call{{method: "POST", target: "/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80"}}
		for _, op := range operations() {
			if op.method != "GET" {
				changes = append(changes, example(op, ""))
			}
		}
		for _, r := range changes {
			for _, header := range []string{"Origin: http://evil.example", "Origin: null", "Sec-Fetch-Site: same-site"} {
				r.headers = []string{header}
				if a := c.insist(r); a.Status != http.StatusForbidden {
					t.Errorf("%v: %d %s", r, a.Status, a.Body)
				}
			}
		}
		c.await(call{method: "GET", target: "/services"}, 200, `{"total":0}`)
		c.await(call{method: "GET", target: "/whoami"}, 200, `{"auth":false,"admin":true}`)
		own := call{method: "PUT", target: "/service?service=a", body: "{}", headers: []string{"Origin: " + c.node.HTTP}}
		c.await(own, 200, "")
		own.body = strings.Repeat(" ", 1<<20) + "{}"
		c.await(own, 413, `{"error":{"code":"too_large"}}`)
	})
}
