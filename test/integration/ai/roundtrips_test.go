package ai

import (
	"fmt"
	"strings"
	"testing"
)

// putCard updates an agent, and returns the released card of a version.
func (w world) putCard(text, name, version string) any {
	w.t.Helper()
	w.want("200/0", "PUT", "a2a", "agentCard", text)
	return w.released(name, version)
}

func (w world) released(name, version string) any {
	w.t.Helper()
	return w.want("200/0", "GET", "a2a", "agentName", name, "version", version, "registrationType", "URL")
}

func TestAgent_ADrainedAddressCanBeDeleted(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.want("200/0", "POST", "a2a", "agentCard", `{"name":"a","version":"1","url":"http://a","additionalInterfaces":[{"url":"http://127.0.0.2"}]}`)
		w.show("agent-endpoints", "a::1", "127.0.0.2", 1, false)
		read := w.released("a", "1")
		sent := edited(read, object{"supportedInterfaces": []any{at(read, "supportedInterfaces.0")}, "additionalInterfaces": []any{}})
		has(t, w.putCard(sent, "a", "1"), "supportedInterfaces.*.url", "[http://a]")
	})
}

func TestAgent_EachGenerationMayHaveItsOwnAddress(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const split = `{"name":"a","version":%q,"url":%q,"supportedInterfaces":[{"url":"http://b","protocolBinding":"GRPC","protocolVersion":"1.0"}]}`
		const first = "supportedInterfaces.0.url"
		w.OK(releaseAgent, releaseCard(card("a", "1"), true))
		for _, c := range [][2]string{{"2", "http://own"}, {"3", "http://c"}, {"1", "http://own"}} {
			has(t, w.putCard(fmt.Sprintf(split, c[0], c[1]), "a", c[0]), "url", c[1], first, "http://b")
		}
		has(t, w.putCard(edited(w.released("a", "2"), object{first: "http://d"}), "a", "2"), "url", "http://own", "preferredTransport", "JSONRPC", first, "http://d")
		has(t, w.putCard(edited(w.released("a", "2"), object{"url": "http://e", first: "http://f"}), "a", "2"), "url", "http://e", first, "http://f")
		w.want("200/0", "POST", "a2a", "namespaceId", "dev", "agentCard", edited(w.released("a", "2"), nil))
	})
}

func TestAgent_AnAddressInBothListsOfAFileMovesInBoth(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const file = `{"name":"a","version":"1","url":"http://a","supportedInterfaces":[{"url":"http://a"},{"url":%q,"protocolBinding":"GRPC"}],` +
			`"additionalInterfaces":[{"url":%q,"transport":"GRPC"}]}`
		w.want("200/0", "POST", "a2a", "agentCard", fmt.Sprintf(file, "b:1", "b:1"))
		w.want("400/20002", "PUT", "a2a", "agentCard", fmt.Sprintf(file, "b:1", "c:1"))
		has(t, w.putCard(fmt.Sprintf(file, "c:1", "b:1"), "a", "1"), "additionalInterfaces.*.url", "[c:1]")
	})
}

func TestAgent_EndpointsMayChangeDuringAnEdit(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseAgent, releaseCard(card("a", "1"), true))
		w.OK(releaseAgent, releaseCard(card("a", "2"), true))
		w.show("agent-endpoints", "a::1", "127.0.0.1", 1, true)
		read := w.agent("a", "1", "")
		w.show("agent-endpoints", "a::1", "127.0.0.2", 1, true)
		sent := edited(read, object{"description": "new"})
		has(t, w.putCard(sent, "a", "1"), "description", "new", "supportedInterfaces.*.url", "[http://own]")
		w.want("400/20002", "PUT", "a2a", "agentCard", strings.ReplaceAll(sent, "127.0.0.1", "127.0.0.9")) // gone, or edited
		older := object{"version": "3", "supportedInterfaces": nil, "additionalInterfaces.0.protocolBinding": nil, "additionalInterfaces.0.protocolVersion": nil}
		has(t, w.putCard(edited(read, older), "a", "3"), "supportedInterfaces.*.url", "[http://own]")
		w.OK(releaseAgent, releaseCard(edited(read, object{"version": "4", "latestVersion": nil, "registrationType": nil}), false)) // as Python sends it
		has(t, w.released("a", "4"), "supportedInterfaces.*.url", "[http://own]")
	})
}

func TestAgent_MayMoveToTheAddressOfAnEndpoint(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseAgent, releaseCard(`{"name":"a","version":"1","url":"http://a","additionalInterfaces":[{"url":"http://a","transport":"JSONRPC"}]}`, true))
		w.show("agent-endpoints", "a::1", "127.0.0.1", 1, true)
		live := fmt.Sprint(at(w.agent("a", "1", ""), "url"))
		sent := edited(w.released("a", "1"), object{"supportedInterfaces": nil, "url": live, "additionalInterfaces.0.url": live})
		has(t, w.putCard(sent, "a", "1"), "url", live)
	})
}

func TestAgent_AFileMayGiveEachGenerationItsProtocolVersion(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const file = `{"name":"a","version":"1","url":"http://a","protocolVersion":%q,"supportedInterfaces":[{"url":"http://a","protocolVersion":"1.0"}]}`
		w.want("200/0", "POST", "a2a", "agentCard", fmt.Sprintf(file, "1.0")) // as 1.1.0 stored either file
		has(t, w.putCard(fmt.Sprintf(file, "0.3.0"), "a", "1"), "protocolVersion", "0.3.0")
	})
}

func TestAgent_AChangeOfTypeCanBeRepeated(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.want("200/0", "POST", "a2a", "agentCard", card("a", "1"))
		sent := edited(w.released("a", "1"), nil)
		for range 2 {
			w.want("200/0", "PUT", "a2a", "agentCard", sent, "registrationType", "SERVICE")
		}
		has(t, w.released("a", "1"), "registrationType", "SERVICE")
	})
}

func TestServer_ReplicasMayChangeDuringAnEdit(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const front = `,"remoteServerConfig":{"frontEndpointConfigList":[{"endpointType":"DIRECT","endpointData":"gate:80","headers":[{"name":"A"}]}]}`
		for name, spec := range map[string]string{"ref": reference("mcp-endpoints", "ref::1"), "direct": direct("127.0.0.9")} {
			w.OK(releaseServer, release(serverSpec(name, "1", true, front), "null", spec))
			w.show("mcp-endpoints", name+"::1", "127.0.0.1", 1, true)
			w.want("400/20002", "PUT", "mcp", "serverSpecification", edited(w.server(name, ""), object{"frontendEndpoints.0.port": 81}))
			sent := edited(w.server(name, ""), object{"description": "new", "frontendEndpoints.0.headers.0.is_secret": false})
			w.show("mcp-endpoints", name+"::1", "127.0.0.1", 1, false)
			w.show("mcp-endpoints", name+"::1", "127.0.0.2", 1, true)
			w.want("200/0", "PUT", "mcp", "serverSpecification", sent)
		}
	})
}

func TestServer_ACopyNeedsAnEndpointSpecification(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseServer, release(serverSpec("m", "1", true, ""), "null", direct("127.0.0.2")))
		w.want("400/10000", "POST", "mcp", "namespaceId", "dev", "serverSpecification", edited(w.server("m", ""), nil))
		w.want("400/10000", "PUT", "mcp", "serverSpecification", edited(w.server("m", ""), object{"versionDetail.version": "2"}))
		message := w.want("400/10000", "POST", "mcp", "serverSpecification", `{"name":"n","version":"1","protocol":"stdoi"}`)
		if !strings.Contains(fmt.Sprint(message), `"stdoi"`) {
			t.Errorf("the refusal does not name the protocol: %v", message)
		}
	})
}
