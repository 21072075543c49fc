package ai

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestServer_HasTheLayoutOfNacos(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		has(t, w.Push("SetupAckRequest"), "abilityTable.mcp", "true", "abilityTable.agent", "true", "abilityTable.radV1", "false")
		w.refused(404, "not found", queryServer, object{"mcpName": "acme/weather"})
		spec := serverSpec("acme/weather", "1.0", false, `,"future":{"a":1},"ToolsDescriptionRef":"other","allVersions":[]`)
		id := w.OK(releaseServer, `{"resourceSpecification":{"resources":[{"uri":"a"}]},`+release(spec, forecast, "null")[1:])["mcpId"].(string)

		index, tools := w.stored("mcp-server-versions", id+"-mcp-versions.json"), w.stored("mcp-tools", id+"-1.0-mcp-tools.json")
		has(t, decoded(t, index), "id", id, "name", "acme/weather", "latestPublishedVersion", "1.0", "versionDetails.*.is_latest", "[true]")
		has(t, decoded(t, w.stored("mcp-server", id+"-1.0-mcp-server.json")), "toolsDescriptionRef", id+"-1.0-mcp-tools.json", "ToolsDescriptionRef", "absent",
			"allVersions", "absent", "remoteServerConfig.serviceRef", "map[groupName:mcp-endpoints namespaceId:public serviceName:acme/weather::1.0]")
		if want := (config.Attributes{Type: "json", AppName: "acme/weather", Tags: "nacos.internal.config=mcp,mcpServerName=acme/weather"}); index.Attributes != want {
			t.Errorf("the index has %+v", index.Attributes)
		}
		if tools.Content != strings.TrimSuffix(forecast, "}")+`,"toolsMeta":{},"securitySchemes":[]}` || tools.Time != index.Time {
			t.Errorf("the tools are %+v", tools)
		}
		has(t, w.server("acme/weather", ""), "id", id, "namespaceId", "public", "version", "1.0", "future.a", "1", "enabled", "true",
			"capabilities", "[TOOL RESOURCE]", "resourceSpec.resources.0.uri", "a", "toolSpec.tools.0.description", "<nil>",
			"remoteServerConfig.exportPath", "", "backendEndpoints", "[]", "versionDetail.release_date", time.UnixMilli(index.Time).UTC().Format(time.RFC3339))

		w.OK(releaseServer, release(serverSpec("meta", "1", true, ""), `{"tools":[],"toolsMeta":{"a":{},"A":{"enabled":false}}}`, "null"))
		has(t, w.server("meta", ""), "toolSpec.toolsMeta", "map[A:map[enabled:false] a:map[enabled:true]]")

		long := strings.Repeat("n", 60) // too long for a tag
		w.want("200/0", "POST", "mcp", "mcpName", long, "serverSpecification", `{"protocol":"stdio","version":"1"}`)
		has(t, w.server(long, ""), "name", long, "remoteServerConfig", "<nil>", "description", "<nil>", "toolSpec", "<nil>")
	})
}

func TestServer_VersionsAndDeletion(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		id := w.OK(releaseServer, release(serverSpec("m", "1.9", false, ""), forecast, "null"))["mcpId"].(string)
		w.OK(releaseServer, release(serverSpec("m", "1.10", false, ""), "null", "null"))
		has(t, w.server("m", ""), "version", "1.9", "allVersions.*.is_latest", "[true false]")
		w.OK(releaseServer, release(serverSpec("m", "1.10-rc1", true, ""), "null", "null"))
		has(t, w.server("m", ""), "version", "1.10-rc1", "versionDetail.is_latest", "true")
		w.refused(404, "no version", queryServer, object{"mcpName": "m", "version": "3"})

		before := w.Node.State().Configs()
		reordered := strings.Replace(forecast, `"maximum":1.50,"default":null`, `"default":null,"maximum":1.50`, 1)
		has(t, w.OK(releaseServer, release(serverSpec("m", "1.9", true, ""), reordered, "null")), "mcpId", id)
		w.refused(409, "another content", releaseServer, release(serverSpec("m", "1.9", false, ""), `{"tools":[]}`, "null"))
		w.want("409/20005", "POST", "mcp", "serverSpecification", serverSpec("m", "2", true, ""), "endpointSpecification", reference("G", "s"))
		w.want("404/50000", "PUT", "mcp", "serverSpecification", serverSpec("other", "2", true, ""), "endpointSpecification", reference("G", "s"))
		if w.Node.State().Configs() != before {
			t.Error("a repeated or refused release has written")
		}

		w.want("200/0", "PUT", "mcp", "latest", "False", "serverSpecification", serverSpec("m", "1.9", true, ""), "endpointSpecification", reference("G", "s"))
		has(t, w.want("200/0", "GET", "mcp", "mcpId", id, "version", "1.9"), "toolSpec", "<nil>", "versionDetail.is_latest", "false")
		w.want("200/0", "DELETE", "mcp", "mcpName", "m", "version", "1.10-rc1")
		has(t, w.want("200/0", "GET", "mcp/list"), "pageItems.*.version", "[1.10]", "pageItems.0.description", "about 1.10")
		w.want("404/50001", "DELETE", "mcp", "mcpName", "m", "version", "1.10-rc1")
		w.want("200/0", "DELETE", "mcp", "mcpId", id)
		w.want("404/50000", "GET", "mcp", "mcpName", "m")
		if n := w.Node.State().Configs().Len(); n != 0 {
			t.Errorf("%d keys are left", n)
		}
	})
}

func TestServer_ReplicasReleaseAtTheSameMoment(t *testing.T) {
	run(t, 3, nil, func(t *testing.T, w world) {
		var all sync.WaitGroup
		for i := range 12 {
			replica, version := w.at(w.cluster.Members()[i%3]), fmt.Sprint(i%4)
			all.Go(func() {
				for kind, body := range map[string]string{
					releaseServer: release(serverSpec("m", version, true, ""), forecast, direct("127.0.0.9")), releaseAgent: releaseCard(card("a", version), true),
				} {
					if p, err := replica.Try(kind, []byte(body)); err != nil || !strings.Contains(string(p.Body), `"success":true`) {
						t.Errorf("%s: %v %s", kind, err, p.Body)
					}
				}
			})
		}
		all.Wait()
		has(t, w.want("200/0", "GET", "mcp/list"), "totalCount", "1")
		for version := range 4 {
			has(t, w.server("m", fmt.Sprint(version)), "backendEndpoints.*.address", "[127.0.0.9]")
			has(t, w.agent("a", fmt.Sprint(version), ""), "name", "a")
		}
	})
}

func TestServer_EndpointsLiveAsLongAsTheirConnection(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.refused(404, "not found", serverEndpoint, endpoint("register", "m", "", "127.0.0.2"))
		const remote = `,"remoteServerConfig":{"exportPath":"/sse","frontEndpointConfigList":[{"endpointType":"DIRECT","endpointData":"gate.example","protocol":"http"},{"endpointType":"BACKEND"}]}`
		w.OK(releaseServer, release(serverSpec("m", "1", false, remote), "null", reference("G", "s")))
		w.OK(releaseServer, release(serverSpec("m", "2", true, ""), "null", "{}"))
		other := w.at(w.Member)
		has(t, w.OK(serverEndpoint, endpoint("register", "m", "1", "127.0.0.3")), "type", "registerEndpoint")
		other.OK(serverEndpoint, endpoint("register", "m", "1", "127.0.0.2"))
		has(t, w.server("m", "1"), "backendEndpoints.*.address", "[127.0.0.2 127.0.0.3]", "backendEndpoints.0.path", "/sse",
			"frontendEndpoints.*.address", "[gate.example 127.0.0.2 127.0.0.3]", "frontendEndpoints.0.port", "80")
		has(t, w.server("m", "2"), "backendEndpoints", "[]")

		w.OK(serverEndpoint, endpoint("deregister", "m", "", "127.0.0.3")) // without its version, which is not the latest
		has(t, w.server("m", "1"), "backendEndpoints.*.address", "[127.0.0.2]")
		other.Close()
		w.cluster.Until("the endpoint to leave", func() bool { return w.service("G", "s").Len() == 0 })

		w.OK(releaseServer, release(`{"name":"local","protocol":"stdio","version":"1"}`, "null", "{}"))
		w.refused(404, "no service", serverEndpoint, endpoint("register", "local", "", "127.0.0.2"))
	})
}

func TestServer_DirectEndpoint(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		spec := serverSpec("m", "1", true, "")
		w.want("200/0", "POST", "mcp", "serverSpecification", spec, "endpointSpecification", direct("127.0.0.2"))
		if cluster, _ := w.service("mcp-endpoints", "m::1").Cluster(registry.DefaultCluster); cluster.Checker.Type != registry.CheckNone {
			t.Errorf("the endpoint is probed: %+v", cluster)
		}
		w.refused(409, "another content", releaseServer, release(spec, "null", direct("127.0.0.3")))
		w.want("200/0", "PUT", "mcp", "serverSpecification", spec, "endpointSpecification", direct("127.0.0.4"))
		has(t, w.server("m", ""), "backendEndpoints.*.address", "[127.0.0.4]")
		w.want("200/0", "DELETE", "mcp", "mcpName", "m")
		if w.service("mcp-endpoints", "m::1") != nil {
			t.Error("the service has outlived its version")
		}

		w.commit(command.QuotaSet{Quota: registry.Quota{Namespace: "public", ConfigBytes: 1}})
		w.refused(400, "quota", releaseServer, release(spec, forecast, direct("127.0.0.2")))
		if w.service("mcp-endpoints", "m::1") != nil || w.Node.State().Configs().Len() != 0 {
			t.Error("a refused release has left something")
		}
	})
}

func TestServer_IsFoundInTheKeysOfNacos(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const id, other = "11111111-2222-4333-8444-555555555555", "99999999-2222-4333-8444-555555555555"
		w.OK(releaseServer, release(serverSpec("first", "1", true, ""), forecast, "null"))
		w.refused(404, "not found", queryServer, object{"mcpName": "old"})
		w.store("mcp-server", id+"-1-mcp-server.json", `{"name":"old","protocol":"stdio","toolsDescriptionRef":"`+other+`-1-mcp-tools.json"}`)
		w.store("mcp-tools", other+"-1-mcp-tools.json", forecast)
		w.store("mcp-server-versions", id+"-mcp-versions.json", `{"name":"old","latestPublishedVersion":"1","versionDetails":[{"version":"1"}]}`)
		w.store("mcp-server-versions", "notes", "no index")
		w.refused(500, id+"-1-mcp-tools.json is missing or damaged", queryServer, object{"mcpName": "old"})
		w.store("mcp-tools", id+"-1-mcp-tools.json", `{"tools":[{"name":"own"}]}`)
		has(t, w.server("old", ""), "id", id, "toolSpec.tools.*.name", "[own]")

		has(t, w.want("200/0", "GET", "mcp/list", "search", "blur"), "pageItems.*.name", "[first old]", "pageItems.*.enabled", "[true true]")
		has(t, w.want("200/0", "GET", "mcp/list", "pageNo", "2", "pageSize", "1"), "pageItems.*.name", "[old]", "pagesAvailable", "2")
		has(t, w.want("200/0", "GET", "mcp/list", "mcpName", "ol"), "totalCount", "0")
		has(t, w.want("200/0", "GET", "mcp/list", "mcpName", "ol", "search", "blur"), "totalCount", "1")
		has(t, w.want("200/0", "GET", "mcp/list", "namespaceId", "dev"), "pageItems", "[]")
		w.want("400/20002", "GET", "mcp/list", "search", "fuzzy")

		w.store("mcp-server-versions", id+"-mcp-versions.json", `{"name":"renamed","versionDetails":[{"version":"1"}]}`)
		w.refused(404, "not found", queryServer, object{"mcpName": "old"})
		has(t, w.server("renamed", ""), "id", id)

		here := at(w.server("first", ""), "id")
		w.store("mcp-server-versions", "00000000"+id[8:]+"-mcp-versions.json", `{"name":"first","versionDetails":[{"version":"1"}]}`)
		has(t, w.want("200/0", "GET", "mcp", "mcpName", "first"), "id", fmt.Sprint(here)) // with a catalog that is still empty
	})
}

func TestBadSpecifications_AreRefusedWithTheCauseAndStoreNothing(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		good, ref := serverSpec("m", "1", true, ""), reference("G", "s")
		front := func(entry string) string {
			return serverSpec("m", "1", true, `,"remoteServerConfig":{"frontEndpointConfigList":[`+entry+`]}`)
		}
		for words, c := range map[string][3]string{
			"'serverSpecification'":          {"null", "null", ref},
			"serverSpecification.name":       {`{"version":"1"}`, "null", ref},
			"must have a version":            {`{"name":"m"}`, "null", ref},
			"must be an object":              {`[]`, "null", ref},
			"description must be a string":   {serverSpec("m", "1", true, `,"description":5`), "null", ref},
			"must be a UUID":                 {serverSpec("m", "1", true, `,"id":"7"`), "null", ref},
			`version "1.0.0+b1"`:             {serverSpec("m", "1.0.0+b1", true, ""), "null", ref},
			`version "a::1"`:                 {serverSpec("m", "a::1", true, ""), "null", ref},
			"no blank":                       {serverSpec("my server", "1", true, ""), "null", direct("127.0.0.2")},
			"nested deeper":                  {good, `{"tools":[],"a":` + strings.Repeat("[", 61) + strings.Repeat("]", 61) + "}", direct("127.0.0.2")},
			"more than the limit of 2097152": {good, `{"tools":[],"a":"` + strings.Repeat("x", config.MaxContent) + `"}`, ref},
			"tools[] must be an object":      {good, `{"tools":[1]}`, ref},
			"REF or DIRECT":                  {good, "null", `{"type":"DNS"}`},
			"serviceName":                    {good, "null", `{"type":"REF"}`},
			"valid group and service":        {good, "null", reference("G", "H@@s")},
			"port":                           {good, "null", `{"type":"DIRECT","data":{"address":"127.0.0.2","port":"http"}}`},
			"HOST:PORT":                      {front(`{"endpointType":"DIRECT","endpointData":"a:b"}`), "null", ref},
		} {
			w.refused(400, words, releaseServer, release(c[0], c[1], c[2]))
			outcome, data := w.http("POST", "mcp", "serverSpecification", c[0], "toolSpecification", c[1], "endpointSpecification", c[2])
			if !strings.HasPrefix(outcome, "400/") || !strings.Contains(fmt.Sprint(data), words) {
				t.Errorf("%s over HTTP: %s %v", words, outcome, data)
			}
		}
		has(t, w.want("400/20002", "POST", "mcp", "serverSpecification", `{"name":`), "", "serverSpecification is not valid JSON at line 1, column 8: unexpected end of JSON input")
		has(t, w.want("400/20002", "POST", "mcp", "serverSpecification", "{\n\"a\":1\n \"b\":2}"), "",
			"serverSpecification is not valid JSON at line 3, column 2: invalid character after object key:value pair")
		w.refused(400, "nested deeper", releaseServer, `{"a":`+strings.Repeat("[", 64)+strings.Repeat("]", 64)+"}")
		w.want("400/10000", "POST", "mcp", "serverSpecification", good)
		w.refused(400, "JSON", releaseServer, `{"serverSpecification":{`)
		w.refused(400, "supportedInterfaces", releaseAgent, releaseCard(`{"name":"a","version":"1"}`, true))
		w.refused(400, "at most 128 bytes", releaseAgent, releaseCard(strings.Replace(card("a", "1"), "JSONRPC", strings.Repeat("t", 129), 1), true))
		w.refused(400, "control characters", releaseAgent, releaseCard(card("a\nb", "1"), true))
		w.refused(400, "registrationType", releaseAgent, `{"registrationType":"DNS","agentCard":`+card("a", "1")+"}")
		if services, _ := w.Node.State().Counts(); services != 0 || w.Node.State().Configs().Len() != 0 {
			t.Error("something was stored")
		}
	})
}

func TestOtherParts_AreRefusedClearly(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.refused(501, "drafts", releaseServer, `{"createDraft":true,"serverSpecification":`+serverSpec("m", "1", true, "")+"}")
		w.refused(501, "prompts", "QueryPromptRequest", object{})
		w.want("501/30000", "GET", "skills/list")
		w.want("501/30000", "POST", "mcp/draft")
		w.want("405/<nil>", "POST", "mcp/list")
		if got := w.Must(t, "GET", "/nacos/v3/client/ai/capabilities", ""); !strings.Contains(got, `"data":{"schemaVersion":1,"capabilities":{"radV1":false,`) {
			t.Errorf("the capabilities are %s", got)
		}
	})
}
