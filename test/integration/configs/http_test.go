// Package configs tests the configuration service over HTTP against whole nodes in virtual time.
package configs

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Paths, without /nacos.
const (
	v1        = "/v1/cs/configs"
	v1History = "/v1/cs/history"
	v2        = "/v2/cs/config"
	v3Client  = "/v3/client/cs/config"
	v3Admin   = "/v3/admin/cs/config"
	v3Console = "/v3/console/cs/config"

	asJSON  = "Content-Type: application/json"
	forMe   = "betaIps: 127.0.0.1"
	waiting = "Long-Pulling-Timeout: 120000"
	noWait  = "Long-Pulling-Timeout-No-Hangup: true"
)

func start(t *testing.T, nodes int, tweak func(*server.Options)) *cluster.Cluster {
	t.Helper()
	return cluster.Start(t, nodes, tweak)
}

// client talks to one node. Its group is its test's own.
type client struct {
	t       *testing.T
	node    *cluster.Member
	group   string
	headers []string
}

func newClient(t *testing.T, m *cluster.Member) client {
	return client{t: t, node: m, group: "g" + config.MD5(t.Name())[:8]}
}

func (c client) on(m *cluster.Member) client { c.node = m; return c }
func (c client) in(group string) client      { c.group = group; return c }
func (c client) with(headers ...string) client {
	c.headers = append(headers, c.headers...)
	return c
}

// key is a dataId in the client's group, for every version of the API.
func (c client) key(dataID string) string {
	return "?dataId=" + dataID + "&group=" + c.group + "&groupName=" + c.group
}

// do may be called from any goroutine.
func (c client) do(method, target, body string) response {
	answer, err := c.node.Call(method, "/nacos"+target, body, c.headers...)
	if err != nil {
		answer.Body = err.Error()
	}
	return response{answer, c.t, fmt.Sprintf("%s %.200s on %s", method, target, c.node.ID)}
}

func (c client) get(target string) response    { return c.do("GET", target, "") }
func (c client) delete(target string) response { return c.do("DELETE", target, "") }

// publish and read take a dataId that further parameters may follow.
func (c client) publish(dataID, content string) response {
	return c.do("POST", v1+c.key(dataID), "content="+url.QueryEscape(content))
}

func (c client) read(dataID string) response { return c.get(v1 + c.key(dataID)) }

func (c client) put(dataID, content string) {
	c.t.Helper()
	c.publish(dataID, content).is(200, "true")
}

func (c client) holds(dataID, content string) {
	c.t.Helper()
	c.read(dataID).is(200, content)
}

func (c client) lacks(dataID string) {
	c.t.Helper()
	c.read(dataID).is(404, "config data not exist\n")
}

func (c client) id(dataID string) string { return c.read(dataID + "&show=all").at("id") }

func (c client) history(dataID string) response {
	return c.get(v1History + c.key(dataID) + "&search=accurate")
}

func (c client) search(params string) response {
	return c.get(v1 + "?" + params + "&search=blur&dataId=&pageNo=1&pageSize=100&group=" + c.group)
}

// line is that of a long poll whose client holds a content.
func (c client) line(dataID, content string, tenant ...string) string {
	return strings.Join(append([]string{dataID, c.group, config.MD5(content)}, tenant...), "\x02") + "\x01"
}

// changed is the response to a long poll for one key.
func (c client) changed(dataID string, tenant ...string) string {
	return strings.Join(append([]string{dataID, c.group}, tenant...), "%02") + "%01\n"
}

func (c client) poll(lines string) response {
	return c.with(waiting).do("POST", v1+"/listener", "Listening-Configs="+url.QueryEscape(lines))
}

// park starts a long poll on a node without other listeners, and returns when that has registered it.
func (c client) park(lines string) (result func() response) {
	c.t.Helper()
	c.awaitListeners(0)
	done := make(chan response, 1)
	go func() { done <- c.poll(lines) }()
	c.awaitListeners(strings.Count(lines, "\x01"))
	return func() response { return <-done }
}

func (c client) awaitListeners(n int) {
	c.t.Helper()
	wait.Until(c.t, fmt.Sprint(n, " listeners"), func() bool {
		metrics, _ := c.node.Call("GET", "/metrics", "", c.headers...)
		return strings.Contains(metrics.Body, fmt.Sprintf("\nrollcall_config_listeners %d\n", n))
	})
}

// upload sends a zip, and fields as names that are followed by their values.
func (c client) upload(target, archive string, fields ...string) response {
	var body strings.Builder
	w := multipart.NewWriter(&body)
	file, _ := w.CreateFormFile("file", "configs.zip")
	io.WriteString(file, archive)
	for i := 0; i < len(fields); i += 2 {
		w.WriteField(fields[i], fields[i+1])
	}
	w.Close()
	return c.with("Content-Type: "+w.FormDataContentType()).do("POST", target, body.String())
}

func (c client) clone(params, id, dataID string) response {
	return c.with(asJSON).do("POST", v1+"?clone=true&"+params, fmt.Sprintf(`[{"cfgId":%s,"dataId":%q,"group":%q}]`, id, dataID, c.group))
}

// pack makes a zip of names, each followed by its content.
func pack(files ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, _ := z.Create(files[i])
		io.WriteString(w, files[i+1])
	}
	z.Close()
	return b.String()
}

type response struct {
	cluster.Answer
	t    *testing.T
	what string
}

func (r response) fail(want string) {
	r.t.Helper()
	r.t.Fatalf("%s: got %d %.600q, want %s", r.what, r.Status, r.Body, want)
}

func (r response) is(status int, body string) response {
	r.t.Helper()
	if r.Status != status || r.Body != body {
		r.fail(fmt.Sprintf("%d %.200q", status, body))
	}
	return r
}

func (r response) has(status int, part string) response {
	r.t.Helper()
	if r.Status != status || !strings.Contains(r.Body, part) {
		r.fail(fmt.Sprintf("%d with %q", status, part))
	}
	return r
}

func (r response) header(name, value string) response {
	r.t.Helper()
	if got := r.Header.Get(name); got != value {
		r.fail(fmt.Sprintf("%s %q, not %q", name, value, got))
	}
	return r
}

// at is the JSON value at a path such as data.pageItems.0.id. A * joins those of all elements with blanks.
func (r response) at(path string) string {
	r.t.Helper()
	d := json.NewDecoder(strings.NewReader(r.Body))
	d.UseNumber()
	var value any
	if r.Status != 200 || d.Decode(&value) != nil {
		r.fail("200 with JSON")
	}
	return walk(value, strings.Split(path, "."))
}

func walk(value any, path []string) string {
	if len(path) == 0 {
		return fmt.Sprint(value)
	}
	switch value := value.(type) {
	case map[string]any:
		if member, found := value[path[0]]; found {
			return walk(member, path[1:])
		}
	case []any:
		var found []string
		for i, element := range value {
			if path[0] == "*" || path[0] == strconv.Itoa(i) {
				found = append(found, strings.TrimRight(walk(element, path[1:]), " "))
			}
		}
		return strings.Join(found, " ")
	}
	return "<missing>"
}

// shows takes paths, each followed by the value that it must have.
func (r response) shows(pairs ...string) response {
	r.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := r.at(pairs[i]); got != pairs[i+1] {
			r.fail(fmt.Sprintf("%s = %.200q, not %.200q", pairs[i], pairs[i+1], got))
		}
	}
	return r
}

// lists checks the names in a zip.
func (r response) lists(names ...string) response {
	r.t.Helper()
	z, err := zip.NewReader(strings.NewReader(r.Body), int64(len(r.Body)))
	if err != nil {
		r.fail("a zip")
	}
	var got []string
	for _, f := range z.File {
		got = append(got, f.Name)
	}
	if fmt.Sprint(got) != fmt.Sprint(names) {
		r.t.Fatalf("%s: the zip has %q, want %q", r.what, got, names)
	}
	return r
}

// scenarios runs each test with what setUp makes for it.
func scenarios[T any](t *testing.T, setUp func(*testing.T) T, all map[string]func(T)) {
	for name, run := range all {
		t.Run(name, func(t *testing.T) { memnet.Test(t, func(t *testing.T) { run(setUp(t)) }) })
	}
}

// oneNode is the client of a new cluster of one node.
// oneNode is open, since a request with X-Forwarded-For counts as one from another machine.
func oneNode(t *testing.T) client {
	return newClient(t, start(t, 1, func(o *server.Options) { o.AuthOff = true }).Leader())
}
