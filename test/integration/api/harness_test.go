// Package api tests /api/v1 on whole nodes. Libraries that have no part in making the OpenAPI
// document check the document and every answer against it.
package api

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// password is that of every account the harness makes.
const password = "s3cr3t-harness"

// operation is one method and path of the document; the path is without the prefix.
type operation struct {
	*openapi3.Operation
	method, path string
}

func (o operation) String() string { return o.method + " " + o.path }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var (
	document = sync.OnceValue(func() *openapi3.T { return must(openapi3.NewLoader().LoadFromFile(documentFile)) })
	compiler = sync.OnceValue(func() *jsonschema.Compiler {
		c := jsonschema.NewCompiler()
		c.AssertFormat()
		return c
	})
	schemas = map[string]*jsonschema.Schema{}
)

func operations() (all []operation) {
	for path, item := range document().Paths.Map() {
		for method, op := range item.Operations() {
			all = append(all, operation{op, method, strings.TrimPrefix(path, apiv1.Prefix)})
		}
	}
	slices.SortFunc(all, func(a, b operation) int { return strings.Compare(a.String(), b.String()) })
	return all
}

// conforms checks an answer against the document.
func conforms(method, path string, a cluster.Answer) error {
	pointer, media := "#/components/responses/Error", a.Header.Get("Content-Type")
	if a.Status < http.StatusBadRequest {
		pointer = fmt.Sprintf("#/paths/%s/%s/responses/%d",
			strings.ReplaceAll(apiv1.Prefix+path, "/", "~1"), strings.ToLower(method), a.Status)
	}
	pointer += "/content/" + strings.ReplaceAll(media, "/", "~1") + "/schema"
	var err error
	if schemas[pointer] == nil {
		if schemas[pointer], err = compiler().Compile(documentFile + pointer); err != nil {
			return err
		}
	}
	var value any = a.Body
	if media == "application/json" {
		if value, err = jsonschema.UnmarshalJSON(strings.NewReader(a.Body)); err != nil {
			return err
		}
	}
	return schemas[pointer].Validate(value)
}

// call is one request. The target follows /api/v1 unless it begins with /nacos.
type call struct {
	user, method, target, body string
	headers                    []string
}

// client sends calls to one node.
type client struct {
	t      testing.TB
	node   *cluster.Member
	tokens map[string]string
	// served are the operations that have answered 200.
	served map[string]bool
}

func newClient(t testing.TB, node *cluster.Member) *client {
	return &client{t, node, map[string]string{}, map[string]bool{}}
}

// send makes one attempt. An answer that does not come in time counts as 504.
func (c *client) send(r call) cluster.Answer {
	c.t.Helper()
	headers := append([]string{"Content-Type: application/json"}, r.headers...)
	if token := c.tokens[r.user]; token != "" {
		headers = append(headers, "Authorization: Bearer "+token)
	}
	prefix := apiv1.Prefix
	if strings.HasPrefix(r.target, "/nacos") {
		prefix = ""
	}
	a, err := c.node.Call(r.method, prefix+r.target, r.body, headers...)
	if err != nil {
		return cluster.Answer{Status: http.StatusGatewayTimeout, Body: err.Error()}
	}
	if path, _, _ := strings.Cut(r.target, "?"); prefix != "" {
		if err := conforms(r.method, path, a); err != nil {
			c.t.Fatalf("%.300v: %d %.500s\ndoes not match the document: %v\n"+
				"If the change is meant, run: scripts/test.sh ./test/integration/api -run TestDocument -update", r, a.Status, a.Body, err)
		}
		if a.Status == http.StatusOK {
			c.served[r.method+" "+path] = true
		}
	}
	return a
}

func transient(a cluster.Answer) bool {
	return a.Status == http.StatusServiceUnavailable || a.Status == http.StatusGatewayTimeout
}

// insist is send under the node's Retry. It fails the test on a 503 or 504 that remains.
func (c *client) insist(r call) (a cluster.Answer) {
	c.t.Helper()
	c.node.Retry(r.method, func() int { a = c.send(r); return a.Status })
	if transient(a) {
		c.t.Fatalf("%.300v: %v", r, a)
	}
	return a
}

// await repeats a call until its answer has the status and contains want.
func (c *client) await(r call, status int, want string) (a cluster.Answer) {
	c.t.Helper()
	wait.Until(c.t, fmt.Sprintf("%.300v: %d %s", r, status, want),
		func() bool { a = c.send(r); return answers(a, status, want) }, func() string { return fmt.Sprint(a) })
	return a
}

func decode[T any](a cluster.Answer) (v T) {
	err := json.Unmarshal([]byte(a.Body), &v)
	return must(v, err)
}

// withAccounts starts one node with accounts on and logs in admin, and alice and bob without roles.
func withAccounts(t *testing.T, links ...link.Link) *client {
	nodes := cluster.Start(t, 1, func(o *server.Options) { o.Auth, o.Stdout, o.Links.Links = true, io.Discard, links })
	c := newClient(t, nodes.Leader())
	nodes.Until("the mirrors", func() bool { return len(c.node.Node.State().Inspector().Mirrors()) == len(links) })
	nodes.Until("the first account", func() bool { return c.node.Node.State().Accounts().Key != "" })
	hash := string(must(bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)))
	for _, name := range []string{"admin", "alice", "bob"} {
		user := account.User{Name: name, Hash: hash}
		nodes.Until("the account "+name, func() bool {
			_, _ = c.node.Node.Raft().Propose(t.Context(), command.UserCreate{User: user}) // it may exist
			_, err := c.node.Node.Raft().Propose(t.Context(), command.UserUpdate{User: user})
			return err == nil
		})
		login := call{method: "POST", target: "/login", body: fmt.Sprintf(`{"user":%q,"password":%q}`, name, password)}
		c.tokens[name] = decode[apiv1.Token](c.await(login, 200, `{"token":"*","expiresAt":"*"}`)).Token
	}
	return c
}

// answers reports whether a has the status and a body that contains the JSON value want, if any.
func answers(a cluster.Answer, status int, want string) bool {
	return a.Status == status && (want == "" || contains(decode[any](a), decode[any](cluster.Answer{Body: want})))
}

// contains compares JSON values. An object may have more fields than want, an array no more items;
// null stands for an absent field and "*" for any value.
func contains(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, ok := got.(map[string]any)
		for name, value := range want {
			ok = ok && contains(fields[name], value)
		}
		return ok
	case []any:
		items, ok := got.([]any)
		return ok && slices.EqualFunc(items, want, contains)
	}
	return got == want || want == "*" && got != nil
}

// exampleLink is the one that examples name.
var exampleLink = link.Link{Name: "east-west", Servers: []string{"http://127.0.0.1:1"}, Lend: []string{"lent"}, Mirror: []link.Mirror{{From: "public", To: "west"}}}
