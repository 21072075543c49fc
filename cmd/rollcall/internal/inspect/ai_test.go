package inspect_test

import (
	"io"
	"net/url"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const (
	hostileJSON = `\u001b[2J\u009b\u202e<b>\r\nTools: 0`
	weatherSpec = `{"name":"weather","protocol":"mcp-streamable","description":"Forecasts","version":"1.0.0","remoteServerConfig":{"exportPath":"/mcp",` +
		`"frontEndpointConfigList":[{"endpointType":"DIRECT","endpointData":"gw.example","protocol":"https","headers":[{"name":"Cookie","value":"s3cr3t"}]}]}}`
	weatherTools = `{"tools":[{"name":"forecast","description":"Tomorrow.\n\ntoken: yours","inputSchema":{"properties":{"token":{"type":"string"}}}}],` +
		`"toolsMeta":{"forecast":{"templates":{"url":"https://api.example/?a=1&key=s3cr3t"}}},"securitySchemes":[{"id":"a","defaultCredential":"s3cr3t"}]}`
	direct = `{"type":"DIRECT","data":{"address":"127.0.0.9","port":"8000"}}`
)

func card(name, version string) string {
	return `{"name":"` + name + `","version":"` + version + `","description":"Plans trips","url":"http://planner.example","preferredTransport":"JSONRPC",` +
		`"protocolVersion":"0.3","skills":[{"id":"plan","name":"Plan","description":"A day","tags":["travel"]}]}`
}

// release sends pairs of parameters to one of Nacos' routes, as root.
func release(t *testing.T, c *cluster.Cluster, method, path string, params ...string) string {
	t.Helper()
	form := url.Values{"username": {"root"}, "password": {"password"}}
	for i := 0; i < len(params); i += 2 {
		form.Set(params[i], params[i+1])
	}
	a, err := c.Leader().Call(method, "/nacos/v3/admin/ai/"+path+"?"+form.Encode(), "")
	if err != nil || a.Status != 200 {
		t.Fatal(a, err)
	}
	return a.Body
}

func commit(t *testing.T, c *cluster.Cluster, commands ...command.Command) {
	t.Helper()
	for _, one := range commands {
		if _, err := c.Leader().Node.Raft().Propose(t.Context(), one); err != nil {
			t.Fatal(err)
		}
	}
	c.Sync()
}

func TestAI(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Until("ai", clitest.Succeeds)
		s.Show("ai")
		release(t, c, "POST", "mcp", "serverSpecification", weatherSpec, "toolSpecification", weatherTools, "endpointSpecification", direct)
		release(t, c, "PUT", "mcp", "serverSpecification", `{"name":"weather","protocol":"mcp-sse","version":"2.0.0"}`, "latest", "false",
			"endpointSpecification", `{"type":"REF","data":{"groupName":"G","serviceName":"none"}}`)
		release(t, c, "POST", "mcp", "toolSpecification", `{"tools":[{"name":"`+hostileJSON+`","description":"`+hostileJSON+`","`+hostileJSON+`":"\u202e`+"\u009b"+`"}]}`,
			"serverSpecification", `{"name":"files","protocol":"stdio","version":"1","enabled":false,"description":"`+hostileJSON+strings.Repeat("x", 60)+`",`+
				`"localServerConfig":{"args":["--token","s3cr3t"],"env":{"PAT":"s3cr3t"}}}`)
		release(t, c, "POST", "a2a", "agentCard", card("planner", "1"), "registrationType", "SERVICE")
		release(t, c, "PUT", "a2a", "agentCard", card("planner", "2"), "setAsLatest", "true")
		release(t, c, "POST", "a2a", "agentCard", card("files", "1"))
		provider := grpcclient.Open(t, c.Leader().Node.GRPC().Addr().String(), nil)
		provider.SetUp(grpcclient.JavaSetup)
		if code, response := provider.Code("AgentEndpointRequest", grpcclient.Object{"agentName": "planner", "type": "registerEndpoint",
			"endpoint": grpcclient.Object{"address": "10.0.0.7", "port": 9000, "version": "2", "transport": "JSONRPC", "query": "token=s3cr3t"}}); response["resultCode"] != 200.0 {
			t.Fatal(code, response)
		}
		s.Show("ai", "ai weather")
		s.Run("ai --kind agent", "ai weather --version 2.0.0", "ai planner", "ai planner --version 1", "ai files", "ai files --kind mcp", "ai files --kind agent",
			"ai waether", "ai weather --kind agent", "ai weather --version 3", "ai --version 1", "ai --kind tool", "ai -n a/b", "__complete ai w")

		for _, line := range []string{"ai weather", "ai planner", "ai files --kind mcp"} {
			for _, format := range []string{" -o table", " -o json", " -o yaml"} {
				masked, shown := s.Must(line+format), s.Exec(line+format+" --show-secrets")
				if strings.Contains(masked, "s3cr3t") || !strings.Contains(shown.Stdout, "s3cr3t") || strings.Contains(shown.Stdout+shown.Stderr, "•") {
					t.Errorf("%s:\n%s\nwith --show-secrets: %+v", line+format, masked, shown)
				}
				if strings.ContainsFunc(masked+shown.Stdout, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) }) {
					t.Errorf("%s prints a control character: %q", line+format, masked)
				}
			}
		}
		if body := release(t, c, "GET", "mcp", "mcpName", "weather"); strings.Contains(body, "•") || !strings.Contains(body, `"defaultCredential":"s3cr3t"`) {
			t.Errorf("clients get %s", body)
		}

		commit(t, c, config.Write{Ops: []config.Op{{Action: config.Delete, Key: config.NewKey("", "agent-version", "files-1")}}})
		provider.Close()
		s.Record("ai", s.Until("ai", clitest.Prints("JSONRPC         0")))
		s.Run("ai files --kind agent")
		s.Golden("ai")
	})
}

func TestAI_AnAccountForOneName(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard })
		c.Until("the first account", func() bool { return c.Leader().Node.State().Accounts().Key != "" })
		hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
		if err != nil {
			t.Fatal(err)
		}
		for user, resource := range map[string]string{"root": "*:*:*", "ann": "public:*:ai/weather"} {
			commit(t, c, command.UserCreate{User: account.User{Name: user, Hash: string(hash)}}, command.RoleAdd{Binding: account.RoleBinding{Role: user, User: user}},
				command.PermissionAdd{Permission: account.Permission{Role: user, Resource: resource, Action: "rw"}})
		}
		t.Setenv(cli.EnvName("user"), "ann")
		t.Setenv(cli.EnvName("password"), "password")
		s.Until("ai", clitest.Succeeds)
		s.Run("ai weather")
		release(t, c, "POST", "mcp", "serverSpecification", weatherSpec, "toolSpecification", weatherTools, "endpointSpecification", direct)
		release(t, c, "POST", "a2a", "agentCard", card("planner", "1"))
		s.Run("ai", "ai planner", "ai plannre", "ai -n prod")
		if shown := s.Must("ai weather"); !strings.Contains(shown, "127.0.0.9:8000/mcp") || !strings.Contains(shown, "inputSchema") {
			t.Errorf("ai weather: %s", shown)
		}
		s.Golden("ai-account")
	})
}
