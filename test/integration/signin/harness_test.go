package signin

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

func init() { gin.SetMode(gin.ReleaseMode) }

// company is a cluster with accounts, in which the role dev may change the namespace staging.
type company struct {
	*cluster.Cluster
	t     *testing.T
	admin string // a token
}

func start(t *testing.T, nodes int, tweak func(*server.Options)) *company {
	c := &company{t: t, Cluster: cluster.StartCalm(t, nodes, func(o *server.Options) {
		o.Auth, o.Stdout, o.ExternalURL = true, io.Discard, "https://rollcall.example.com/tools/"
		tweak(o)
	})}
	state := c.Leader().Node.State()
	c.Until("the first account", func() bool { return state.Accounts().Key != "" })
	c.Sync()
	admin, _ := state.Accounts().User("admin")
	c.admin = auth.New(auth.Options{Accounts: state.Accounts}).Token(admin)
	c.expect(c.call(0, c.admin, "PUT /permission?role=dev&resource=staging:*:*&action=rw", nil), 200, "")
	return c
}

// call sends `METHOD /path` to the native API of a node, and waits until all nodes have applied what it changed.
func (c *company) call(node int, token, request string, body any) cluster.Answer {
	c.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	var content io.Reader
	if body != nil {
		content = bytes.NewReader(must(json.Marshal(body)))
	}
	req := must(http.NewRequest(method, c.Members()[node].HTTP+apiv1.Prefix+path, content))
	req.Header.Set("Content-Type", "application/json")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	a := c.send(req)
	c.Sync()
	return a
}

// send follows no redirect.
func (c *company) send(req *http.Request) cluster.Answer {
	c.t.Helper()
	req.Close = true
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer res.Body.Close()
	return cluster.Answer{Status: res.StatusCode, Body: string(must(io.ReadAll(res.Body))), Header: res.Header}
}

func (c *company) expect(a cluster.Answer, status int, text string) cluster.Answer {
	c.t.Helper()
	if a.Status != status || !strings.Contains(a.Body, text) {
		c.t.Fatalf("got %d %s, want %d with %s", a.Status, a.Body, status, text)
	}
	return a
}

func (c *company) login(node int, user, password string) cluster.Answer {
	c.t.Helper()
	return c.call(node, "", "POST /login", apiv1.Credentials{User: user, Password: password})
}

// token is that of a login that has succeeded for a user.
func (c *company) token(a cluster.Answer, user string) string {
	c.t.Helper()
	return decode[apiv1.Token](c.expect(a, 200, `"user":"`+user+`"`)).Token
}

// mayEdit creates or changes a service in a namespace.
func (c *company) mayEdit(node int, token, namespace string) bool {
	c.t.Helper()
	a := c.call(node, token, "PUT /instance?service=orders&ip=127.0.0.9&port=80&namespace="+namespace, struct{}{})
	if a.Status != 200 && a.Status != 401 && a.Status != 403 {
		c.t.Fatalf("%d %s", a.Status, a.Body)
	}
	return a.Status == 200
}

func (c *company) users() (names []string) {
	for _, u := range c.Leader().Node.State().Accounts().Users {
		names = append(names, u.Name)
	}
	return names
}

func decode[T any](a cluster.Answer) (v T) {
	must(0, json.Unmarshal([]byte(a.Body), &v))
	return v
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
