//go:build !race

package server

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// The callers.
const nobody, noRoles, writer, admin = "", "guest", "writer", "admin"

// The names of a service and of a configuration: large ones to read, and ones to write.
const large, scratch = "large", "scratch"

// manyItems is the number of services, of instances of the large one, and of configurations.
const manyItems = 3000

var long = os.Getenv("ROLLCALL_E2E") == "long"

// walk is a node with accounts and a state whose lists are long. The race detector allocates for itself and
// empties sync.Pools, so these files are left out with it.
type walk struct {
	node   *Node
	tokens map[string]string
	// params are the query parameters of the native routes, which refuse others.
	params map[route][]string
	bodies map[string]string
}

type route struct{ method, path string }

func (rt route) native() bool { return strings.HasPrefix(rt.path, "/api/v1/") }

// probe is one request.
type probe struct {
	route         route
	caller, query string
	shape         shape
	body          string
}

// size is that of the body once it is unpacked, which gzip states in its last four bytes.
func (r probe) size() int {
	if r.shape.zipped {
		return int(binary.LittleEndian.Uint32([]byte(r.body[len(r.body)-4:])))
	}
	return len(r.body)
}

func startWalk(t *testing.T, items int) *walk {
	o := DefaultOptions()
	o.DataDir, o.HTTPAddr, o.GRPCAddr, o.PeerAddr = t.TempDir(), "127.0.0.1:0", "off", freeport.FreeAddress(t)
	o.Auth, o.Stdout, o.StateBudget, o.RequestMemory = true, io.Discard, "off", "2GiB"
	o.Logger, o.Fatal = hclog.NewNullLogger(), func(code int) { t.Errorf("exit %d", code) }
	w := &walk{node: newNode(t, o), tokens: map[string]string{}, params: map[route][]string{}, bodies: map[string]string{}}
	t.Cleanup(func() { mustStop(t, w.node) })
	if err := w.node.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	for w.node.state.Accounts().Key == "" || w.node.configs.Available() != nil || w.node.raft.Ready() != nil {
		time.Sleep(10 * time.Millisecond)
	}
	for _, c := range []command.Command{
		command.UserCreate{User: account.User{Name: noRoles, Hash: "$2a$04$" + strings.Repeat("a", 53)}},
		command.UserCreate{User: account.User{Name: writer, Hash: "$2a$04$" + strings.Repeat("a", 53)}},
		command.RoleAdd{Binding: account.RoleBinding{Role: "writers", User: writer}},
		command.PermissionAdd{Permission: account.Permission{Role: "writers", Resource: "*:*:*", Action: "rw"}},
	} {
		if _, err := w.node.raft.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	w.populate(t, items)
	w.readParams(t)
	return w
}

func (w *walk) populate(t *testing.T, items int) {
	post := func(path, form string) {
		if m := w.send(probe{route: route{http.MethodPost, path}, caller: admin, shape: shape{contentType: typeForm}, body: form}); m.status != http.StatusOK {
			t.Errorf("%s: %d %s", path, m.status, m.start)
		}
	}
	const instance, configs = "/nacos/v1/ns/instance", "/nacos/v1/cs/configs"
	metadata := url.QueryEscape(`{"preserved.heart.beat.timeout":"3000000","preserved.ip.delete.timeout":"3000000","text":"` + strings.Repeat(`\u0001`, 100) + `"}`)
	post(configs, "group=DEFAULT_GROUP&dataId="+large+"&content=x"+strings.Repeat("%01", config.MaxContent/4))
	var all sync.WaitGroup
	for first := range 100 {
		all.Go(func() {
			for i := first; i < items; i += 100 {
				post(instance, fmt.Sprintf("serviceName=%s&ip=127.0.0.2&port=%d&metadata=%s", large, i+1, metadata))
				post(instance, fmt.Sprintf("serviceName=%0300d&ip=127.0.0.2&port=1&metadata=%s", i, metadata))
				post(configs, fmt.Sprintf("group=DEFAULT_GROUP&dataId=%0200d&content=%0300d", i, i))
			}
		})
	}
	all.Wait()
}

func (w *walk) readParams(t *testing.T) {
	response := httptest.NewRecorder()
	w.node.api.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/api/v1/openapi.json", nil))
	var document struct {
		Paths map[string]map[string]struct{ Parameters []struct{ Name string } }
	}
	if err := json.Unmarshal(response.Body.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	for path, operations := range document.Paths {
		for method, op := range operations {
			rt := route{strings.ToUpper(method), "/api/v1" + strings.TrimPrefix(path, "/api/v1")}
			for _, p := range op.Parameters {
				w.params[rt] = append(w.params[rt], p.Name)
			}
		}
	}
}

// routes are all that the router knows, each once.
func (w *walk) routes() (routes []route) {
	for _, r := range w.node.api.Handler().(*gin.Engine).Routes() {
		// A backup is a copy of the state, for which the state budget leaves room.
		if r.Method != http.MethodHead && !strings.HasSuffix(r.Path, "/") && r.Path != "/api/v1/backup" {
			routes = append(routes, route{r.Method, r.Path})
		}
	}
	return routes
}

// query names a service or configuration in every way that a route might want, after a variant's parameters.
func (w *walk) query(rt route, name, variant string) string {
	all := variant + strings.ReplaceAll("&serviceName=N&service=N&dom=N&key=public%23%23DEFAULT_GROUP@@N&dataId=N", "=N", "="+name)
	all = strings.ReplaceAll(all, "@@N", "@@"+name) + "&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP&namespace=public&namespaceId=public&targetNamespaceId=public" +
		"&tenant=&ip=127.0.0.2&port=1&clusterName=DEFAULT&pageNo=1&pageSize=10000&limit=10000&wait=1s&nid=1&id=1&protectThreshold=0&policy=OVERWRITE"
	if !rt.native() {
		return strings.TrimPrefix(all, "&")
	}
	values, _ := url.ParseQuery(all)
	known := url.Values{}
	for _, param := range w.params[rt] {
		if v := values.Get(param); v != "" {
			known.Set(param, v)
		}
	}
	return known.Encode()
}

var limitInError = regexp.MustCompile(`larger than (\d+) bytes`)

// limitOf asks a route for its limit. A short run stops at 256 KiB, and on a route of configurations at 1 MiB.
func (w *walk) limitOf(rt route) int {
	limit := 0
	for _, contentType := range []string{typeForm, typeJSON, typeZip} {
		r := w.request(probe{route: rt, caller: writer, query: w.query(rt, scratch, ""), shape: shape{contentType: contentType}, body: "x"})
		r.ContentLength = 1 << 30
		r.Header.Set("Expect", "100-continue")
		if found := limitInError.FindStringSubmatch(w.serve(r, 0).start); found != nil {
			n, _ := strconv.Atoi(found[1])
			limit = max(limit, n)
		}
	}
	switch {
	case limit == 0: // it refuses the writer, or reads no body
		return 256 << 10
	case long:
		return limit
	case limit > 1<<20:
		return 1 << 20
	}
	return min(limit, 256<<10)
}

func (w *walk) body(s shape, size int) string {
	key := fmt.Sprint(s.name, s.contentType, size)
	if _, found := w.bodies[key]; !found {
		if w.bodies[key] = s.build(size); s.zipped {
			w.bodies[key] = compress(w.bodies[key])
		}
	}
	return w.bodies[key]
}

func (w *walk) request(p probe) *http.Request {
	path := strings.NewReplacer("*key", large, ":namespace", "public").Replace(p.route.path)
	r := httptest.NewRequest(p.route.method, path+"?"+p.query, strings.NewReader(p.body))
	r.Header.Set("Content-Type", p.shape.contentType)
	if p.shape.zipped {
		r.Header.Set("Content-Encoding", "gzip")
	}
	if user, found := w.node.state.Accounts().User(p.caller); found { // a new token, since one route revokes it
		r.Header.Set("Authorization", "Bearer "+w.node.authority.Token(user))
	}
	return r
}

// measured is a response, of which only the start is kept.
type measured struct {
	header              http.Header
	status              int
	start               string
	allocated, reserved int64
	// A response without a length is made and sent piece by piece. piece is the most that one took.
	since  uint64
	piece  int64
	pieces int
}

func (m *measured) Header() http.Header    { return m.header }
func (m *measured) WriteHeader(status int) { m.status = status }
func (m *measured) Write(b []byte) (int, error) {
	if m.since > 0 && m.header["Content-Length"] == nil {
		now := allocated()
		m.since, m.piece, m.pieces = now, max(m.piece, int64(now-m.since)), m.pieces+1
	}
	if m.start == "" {
		m.start = string(b[:min(len(b), 300)])
	}
	return len(b), nil
}

func allocated() uint64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.TotalAlloc
}

func (w *walk) serve(r *http.Request, since uint64) measured {
	m := measured{header: http.Header{}, since: since}
	w.node.api.Handler().ServeHTTP(&m, r)
	return m
}

func (w *walk) send(p probe) measured { return w.serve(w.request(p), 0) }

func (w *walk) measure(p probe) measured {
	r, memory := w.request(p), w.node.memory
	granted := func() int64 { return memory.Requests.Stats().Granted + memory.Subscriptions.Stats().Granted }
	reserved, before := granted(), allocated()
	m := w.serve(r, before)
	if m.allocated, m.reserved = int64(allocated()-before), granted()-reserved; m.pieces > 8 {
		m.allocated = m.piece
	}
	return m
}
