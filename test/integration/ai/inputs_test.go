package ai

import (
	"fmt"
	"strings"
	"testing"
)

func TestAgent_AcceptsEachGenerationOfCards(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const both = `"url":"http://old","supportedInterfaces":[{"url":"http://new","protocolBinding":"GRPC","protocolVersion":"1.0"}`
		for i, c := range [][]string{
			{`"url":"http://a","protocolVersion":"0.2.5"`, "preferredTransport", "JSONRPC", "protocolVersion", "0.2.5"},
			{`"url":"http://a","preferredTransport":""`, "preferredTransport", "JSONRPC", "protocolVersion", "0.3.0"},
			{`"url":"http://a","preferred_transport":"GRPC"`, "preferredTransport", "GRPC"},
			{`"supportedInterfaces":[{"url":"http://a","protocolBinding":"GRPC"}]`, "url", "http://a", "protocolVersion", "1.0"},
			{`"supported_interfaces":[{"url":"http://a","protocol_binding":"GRPC"}]`, "preferredTransport", "GRPC"},
			{`"preferredTransport":"JSONRPC","supportedInterfaces":[{"url":"http://a","protocolBinding":"GRPC"}]`, "preferredTransport", "GRPC"},
			{both + `]`, "url", "http://old", "preferredTransport", "JSONRPC", "supportedInterfaces.0.url", "http://new"},
			{both + `,{"url":"http://old","protocolBinding":"HTTP+JSON","protocolVersion":"0.3"}]`, "url", "http://old", "preferredTransport", "HTTP+JSON"},
		} {
			name := fmt.Sprint("a", i)
			w.want("200/0", "POST", "a2a", "agentCard", "\ufeff"+`{"name":"`+name+`","version":"1",`+c[0]+"}")
			w.OK(releaseAgent, releaseCard(`{"name":"`+name+`","version":"2",`+c[0]+"}", true))
			w.want("200/0", "PUT", "a2a", "agentCard", edited(w.agent(name, "1", ""), nil))
			has(t, w.agent(name, "1", ""), c[1:]...)
			has(t, w.agent(name, "2", ""), c[1:]...)
		}
		has(t, w.want("400/10000", "POST", "a2a", "agentCard", `{"name":"b","version":"1"}`), "", "Required parameter 'agentCard.url or supportedInterfaces' is not present")
	})
}

func TestAgent_AcceptsNamesAndVersionsThatNoKeyCouldSpell(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		for name, version := range map[string]string{"天气": "1.0.0+b1", "Café — Planner": "1.0 (beta)", strings.Repeat("天", 128): "第一版", strings.Repeat("1", 64): "1/2"} {
			w.OK(releaseAgent, releaseCard(card(name, version), true))
			w.OK(agentEndpoint, object{"agentName": name, "type": "registerEndpoint", "endpoint": object{"address": "127.0.0.2", "port": 80, "version": version}})
			has(t, w.agent(name, version, ""), "name", name, "version", version, "url", "http://127.0.0.2:80")
			has(t, w.native(t, "ai"), "items.0.name", name, "items.0.live", "1")
			w.want("200/0", "DELETE", "a2a", "agentName", name)
		}
	})
}

func TestServer_WithOnlyPackagesIsLocal(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.want("200/0", "POST", "mcp", "serverSpecification", `{"name":"io.acme/a","version":"1","packages":[{"identifier":"a","transport":{"type":"stdio"}}]}`)
		has(t, w.server("io.acme/a", ""), "protocol", "stdio")
		w.want("400/10000", "POST", "mcp", "serverSpecification", `{"name":"io.acme/b","version":"1","packages":[{"identifier":"b","transport":{"type":"sse"}}]}`)
	})
}

func TestVersions_TheHighestBySemVerSucceedsADeletedLatest(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		for _, version := range []string{"3.0.0", "2.0.0-rc1", "2.0.0-alpha", "2.0.0-beta"} {
			w.OK(releaseAgent, releaseCard(card("a", version), false))
		}
		w.want("200/0", "DELETE", "a2a", "agentName", "a", "version", "3.0.0")
		has(t, w.agent("a", "", ""), "version", "2.0.0-rc1")
	})
}
