// Package ai tests MCP servers and agent cards, over gRPC and HTTP, against whole nodes in virtual time.
package ai

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type object = grpcclient.Object

const (
	queryServer, releaseServer, serverEndpoint = "QueryMcpServerRequest", "ReleaseMcpServerRequest", "McpServerEndpointRequest"
	queryAgent, releaseAgent, agentEndpoint    = "QueryAgentCardRequest", "ReleaseAgentCardRequest", "AgentEndpointRequest"

	aiSetup = `{"clientVersion":"Nacos-Java-Client:v3.2.1","labels":{"source":"sdk","module":"ai"},"abilityTable":{"mcp":true}}`
)

// world is a cluster, and one caller at one of its nodes.
type world struct {
	*cluster.Member
	*grpcclient.Client
	t       testing.TB
	cluster *cluster.Cluster
	token   string
}

func run(t *testing.T, nodes int, tweak func(*server.Options), test func(*testing.T, world)) {
	memnet.Test(t, func(t *testing.T) { test(t, start(t, nodes, tweak)) })
}

func start(t testing.TB, nodes int, tweak func(*server.Options)) world {
	c := cluster.StartCalm(t, nodes, tweak)
	return world{t: t, cluster: c}.at(c.Leader())
}

// at is the same caller with a new connection.
func (w world) at(m *cluster.Member) world {
	w.Member, w.Client = m, grpcclient.Open(w.t, m.Node.GRPC().Addr().String(), nil)
	w.SetUp(aiSetup)
	w.Headers = map[string]string{"accessToken": w.token}
	return w
}

// http calls an admin route with pairs of parameters, and returns `STATUS/CODE` and the data.
func (w world) http(method, path string, params ...string) (outcome string, data any) {
	w.t.Helper()
	values := url.Values{}
	for i := 0; i < len(params); i += 2 {
		values.Set(params[i], params[i+1])
	}
	target, form := "/nacos/v3/admin/ai/"+path, values.Encode()
	if method == "GET" || method == "DELETE" {
		target, form = target+"?"+form, ""
	}
	response, err := w.Member.Call(method, target, form, "accessToken: "+w.token)
	var body object
	if err != nil || json.Unmarshal([]byte(response.Body), &body) != nil {
		w.t.Fatalf("%s %s: %v %.300s", method, path, err, response.Body)
	}
	return fmt.Sprint(response.Status, "/", body["code"]), body["data"]
}

func (w world) want(outcome, method, path string, params ...string) any {
	w.t.Helper()
	got, data := w.http(method, path, params...)
	if got != outcome {
		w.t.Errorf("%s %s %.200q: %s %v, want %s", method, path, params, got, data, outcome)
	}
	return data
}

// refused checks the typed failure of a call.
func (w world) refused(code int, words, kind string, body any) {
	w.t.Helper()
	if got, response := w.Code(kind, body); got != code || !strings.Contains(fmt.Sprint(response["message"]), words) {
		w.t.Errorf("%s %.300v: %v, want %d with %q", kind, fmt.Sprint(body), response, code, words)
	}
}

func (w world) commit(commands ...command.Command) {
	w.t.Helper()
	for _, c := range commands {
		if _, err := w.Node.Raft().Propose(w.t.Context(), c); err != nil {
			w.t.Fatalf("%T: %v", c, err)
		}
	}
}

// store writes a key as an ordinary configuration.
func (w world) store(group, dataID, content string) {
	w.commit(config.Write{Ops: []config.Op{{Action: config.Put, Key: config.NewKey("", group, dataID), Value: config.Value{Content: content}}}})
}

func (w world) stored(group, dataID string) *config.Version {
	return w.Node.State().Configs().Get(config.NewKey("", group, dataID)).Content("")
}

func (w world) service(group, name string) *registry.Service {
	return w.Node.State().Service(registry.NewServiceKey("", group, name))
}

func (w world) server(name, version string) any {
	w.t.Helper()
	return w.OK(queryServer, object{"mcpName": name, "version": version})["mcpServerDetailInfo"]
}

func (w world) agent(name, version, registrationType string) any {
	w.t.Helper()
	return w.OK(queryAgent, object{"agentName": name, "version": version, "registrationType": registrationType})["agentCardDetailInfo"]
}

// at follows a path such as a.0.b, in which * stands for each element. A missing key is "absent".
func at(v any, path string) any {
	if path == "" {
		return v
	}
	step, rest, _ := strings.Cut(path, ".")
	switch v := v.(type) {
	case object:
		if value, found := v[step]; found {
			return at(value, rest)
		}
	case []any:
		if i, err := strconv.Atoi(step); err == nil && i < len(v) {
			return at(v[i], rest)
		} else if step == "*" {
			all := make([]any, len(v))
			for i := range v {
				all[i] = at(v[i], rest)
			}
			return all
		}
	}
	return "absent"
}

// has checks pairs of a path and how its value prints.
func has(t testing.TB, v any, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := fmt.Sprint(at(v, pairs[i])); got != pairs[i+1] {
			t.Errorf("%s is %s, want %s", pairs[i], got, pairs[i+1])
		}
	}
}

func decoded(t testing.TB, v *config.Version) (o object) {
	t.Helper()
	if v == nil || json.Unmarshal([]byte(v.Content), &o) != nil {
		t.Fatalf("stored: %+v", v)
	}
	return o
}

const forecast = `{"tools":[{"name":"forecast","inputSchema":{"type":"object","properties":{"days":{"maximum":1.50,"default":null}}}}]}`

func serverSpec(name, version string, latest bool, more string) string {
	return fmt.Sprintf(`{"name":%q,"protocol":"mcp-sse","description":"about %s","versionDetail":{"version":%[2]q,"is_latest":%t}%s}`, name, version, latest, more)
}

func release(spec, tools, endpoint string) string {
	return fmt.Sprintf(`{"serverSpecification":%s,"toolSpecification":%s,"endpointSpecification":%s}`, spec, tools, endpoint)
}

func direct(address string) string {
	return `{"type":"DIRECT","data":{"address":"` + address + `","port":"80"}}`
}

func reference(group, service string) string {
	return fmt.Sprintf(`{"type":"REF","data":{"namespaceId":"","groupName":%q,"serviceName":%q}}`, group, service)
}

func endpoint(kind, name, version, address string) object {
	return object{"type": kind + "Endpoint", "mcpName": name, "version": version, "address": address, "port": 80}
}

func card(name, version string) string {
	return fmt.Sprintf(`{"name":%q,"version":%q,"url":"http://own","preferredTransport":"JSONRPC","protocolVersion":"0.3.0","skills":null}`, name, version)
}

func releaseCard(card string, latest bool) string {
	return fmt.Sprintf(`{"agentCard":%s,"setAsLatest":%t}`, card, latest)
}
