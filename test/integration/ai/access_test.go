package ai

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/server"
)

func withAccounts(o *server.Options) { o.Auth, o.Stdout = true, io.Discard }

func (w world) authority() *auth.Authority {
	accounts := w.Node.State().Accounts
	w.cluster.Until("accounts", func() bool { return accounts().Key != "" && len(accounts().Users) > 0 })
	return auth.New(auth.Options{Accounts: accounts})
}

// as is a new user with permissions, each `RESOURCE ACTION`.
func (w world) as(name string, permissions ...string) world {
	issuer := w.authority()
	user := account.User{Name: name, Hash: w.Node.State().Accounts().Users[0].Hash}
	w.commit(command.UserCreate{User: user}, command.RoleAdd{Binding: account.RoleBinding{Role: name, User: name}})
	for _, p := range permissions {
		resource, action, _ := strings.Cut(p, " ")
		w.commit(command.PermissionAdd{Permission: account.Permission{Role: name, Resource: resource, Action: action}})
	}
	w.token = issuer.Token(user)
	return w.at(w.Member)
}

func TestPermission_CoversOneNameAndNothingElse(t *testing.T) {
	run(t, 1, withAccounts, func(t *testing.T, nobody world) {
		all, mine := nobody.as("all", "public:*:* rw"), nobody.as("mine", "public:*:ai/m rw")
		theirs := all.OK(releaseServer, release(serverSpec("theirs", "1", true, ""), forecast, "null"))["mcpId"].(string)
		id := mine.OK(releaseServer, release(serverSpec("m", "1", true, ""), forecast, direct("127.0.0.2")))["mcpId"].(string)
		mine.OK(serverEndpoint, endpoint("register", "m", "1", "127.0.0.3"))
		mine.OK(releaseAgent, releaseCard(card("m", "1"), true))
		has(t, mine.want("200/0", "GET", "mcp/list"), "pageItems.*.name", "[m]", "totalCount", "1")
		has(t, mine.want("200/0", "GET", "mcp", "mcpId", id), "backendEndpoints.*.address", "[127.0.0.2 127.0.0.3]")
		if author := mine.stored("agent", "m").Author.User; author != "mine" {
			t.Errorf("the history names %q", author)
		}

		mine.refused(403, "", queryServer, object{"mcpName": "theirs"})
		mine.refused(403, "", queryServer, object{"mcpName": "m", "namespaceId": "dev"})
		mine.refused(403, "", releaseServer, `{"mcpName":"m","serverSpecification":`+serverSpec("theirs", "2", true, "")+"}")
		mine.refused(403, "", releaseAgent, `{"agentName":"m","agentCard":`+card("theirs", "2")+"}")
		mine.refused(400, "belongs to another", releaseServer, release(serverSpec("m", "2", true, `,"id":"`+theirs+`"`), "null", "null"))
		mine.refused(403, "", "ServiceQueryRequest", object{"groupName": "mcp-endpoints", "serviceName": "theirs::1"})
		mine.refused(403, "", "ConfigQueryRequest", object{"group": "mcp-tools", "dataId": theirs + "-1-mcp-tools.json"})
		mine.want("403/<nil>", "GET", "mcp", "mcpId", theirs)
		mine.want("403/<nil>", "DELETE", "mcp", "mcpId", theirs)
		mine.want("400/20002", "DELETE", "mcp", "mcpId", theirs, "mcpName", "m")

		reader := nobody.as("reader", "public:DEFAULT_GROUP:ai/* r")
		has(t, reader.server("theirs", ""), "id", theirs)
		reader.refused(403, "", serverEndpoint, endpoint("register", "m", "1", "127.0.0.4"))
		reader.want("403/<nil>", "DELETE", "a2a", "agentName", "m")
		for _, w := range []world{nobody, nobody.as("others", "public:*:naming/* rw", "public:*:config/* rw")} {
			w.refused(403, "", queryServer, object{"mcpName": "m"})
			w.want("403/<nil>", "GET", "mcp/list")
		}

		mine.commit(command.PermissionRemove{Permission: account.Permission{Role: "mine", Resource: "public:*:ai/m", Action: "rw"}})
		mine.cluster.Until("the revoked connection to end", mine.Gone)
	})
}

func TestPermission_ForAReferencedService(t *testing.T) {
	run(t, 1, withAccounts, func(t *testing.T, nobody world) {
		const own = "public:*:ai/m rw"
		mine, reads, writes := nobody.as("mine", own), nobody.as("reads", own, "public:G:naming/s r"), nobody.as("writes", own, "public:G:naming/s rw")
		spec := serverSpec("m", "1", true, "")
		mine.refused(403, "read the service public/G@@s", releaseServer, release(spec, "null", reference("G", "s")))
		mine.refused(403, "read the service", releaseServer, release(spec, "null", reference("mcp-endpoints", "m::other::1")))
		for _, remote := range []string{
			`{"ServiceRef":{"groupName":"G","serviceName":"s"}}`,
			`{"frontEndpointConfigList":[{"endpointType":"REF","endpointData":{"namespaceId":"dev","groupName":"mcp-endpoints","serviceName":"m::1"}}]}`,
		} {
			mine.refused(403, "read the service", releaseServer, release(`{"name":"m","version":"1","protocol":"stdio","remoteServerConfig":`+remote+"}", "null", "null"))
		}
		reads.OK(releaseServer, release(spec, "null", reference("G", "s")))
		reads.refused(403, "write the service public/G@@s", serverEndpoint, endpoint("register", "m", "", "127.0.0.2"))
		writes.OK(serverEndpoint, endpoint("register", "m", "", "127.0.0.2"))
		has(t, mine.server("m", ""), "backendEndpoints.*.address", "[127.0.0.2]")
	})
}

func TestPermission_AStoredReferenceDoesNotOpenAnotherNamespace(t *testing.T) {
	run(t, 1, withAccounts, func(t *testing.T, nobody world) {
		mine, both := nobody.as("mine", "public:*:* rw"), nobody.as("both", "public:*:* rw", "prod:G:naming/s r")
		id := mine.OK(releaseServer, release(serverSpec("m", "1", true, ""), "null", "null"))["mcpId"].(string)
		mine.OK("ConfigPublishRequest", object{"group": "mcp-server", "dataId": id + "-1-mcp-server.json",
			"content": `{"protocol":"mcp-sse","remoteServerConfig":{"serviceRef":{"namespaceId":"prod","groupName":"G","serviceName":"s"}}}`})
		nobody.as("provider", "prod:*:* rw").OK("InstanceRequest", object{"type": "registerInstance", "namespace": "prod", "groupName": "G", "serviceName": "s",
			"instance": object{"ip": "127.0.0.2", "port": 80, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true}})
		has(t, mine.server("m", ""), "backendEndpoints", "[]")
		has(t, both.server("m", ""), "backendEndpoints.*.address", "[127.0.0.2]")
	})
}

func TestAccessKey_SignsTheNamespace(t *testing.T) {
	run(t, 1, withAccounts, func(t *testing.T, w world) {
		sign := func(name, configs, namespace string) map[string]string {
			key := account.APIToken{Name: name, Signs: true, Namespaces: []string{account.AllNamespaces}, Action: "rw", ConfigAction: configs,
				Created: time.Now().UnixMilli(), Expires: time.Now().Add(time.Hour).UnixMilli()}
			mac, now := hmac.New(sha1.New, []byte(w.authority().Mint(&key))), fmt.Sprint(time.Now().UnixMilli())
			w.commit(command.TokenCreate{Token: key})
			mac.Write([]byte(namespace + "+DEFAULT_GROUP+" + now))
			return map[string]string{"Spas-AccessKey": name, "Timestamp": now, "Spas-Signature": base64.StdEncoding.EncodeToString(mac.Sum(nil))}
		}
		large := `{"tools":[{"name":"t","description":"` + strings.Repeat("x", 20_000) + `"}]}` // which is authenticated before it is parsed
		body := `{"namespaceId":"dev",` + release(serverSpec("m", "1", true, ""), large, reference("G", "s"))[1:]
		w.Headers = sign("elsewhere", "rw", "prod")
		w.refused(403, "", releaseServer, body)
		w.Headers = sign("services", "", "dev")
		w.refused(403, "--configs", releaseServer, body)
		w.Headers = sign("both", "rw", "dev")
		w.OK(releaseServer, body)
		const elsewhere = `,"remoteServerConfig":{"frontEndpointConfigList":[{"endpointType":"REF","endpointData":{"namespaceId":"prod","serviceName":"s"}}]}`
		w.refused(403, "read the service prod/", releaseServer, `{"namespaceId":"dev",`+release(serverSpec("m", "2", true, elsewhere), "null", "null")[1:])

		var headers []string
		for name, value := range w.Headers {
			headers = append(headers, name+": "+value)
		}
		if response, err := w.Member.Call("GET", "/nacos/v3/admin/ai/mcp?namespaceId=dev&mcpName=m", "", headers...); err != nil || response.Status != 200 {
			t.Errorf("over HTTP: %v %+v", err, response)
		}
	})
}
