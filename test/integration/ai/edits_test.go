package ai

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// edited is the JSON of a response after setting some paths. nil removes a member.
func edited(v any, changes object) string {
	for path, value := range changes {
		dot := strings.LastIndex(path, ".")
		at(v, path[:max(dot, 0)]).(object)[path[dot+1:]] = value
	}
	text, _ := json.Marshal(v)
	return string(text)
}

// edit is refused with some words, or else all its changes and the pairs in also can be read back.
type edit struct {
	changes object
	refusal string
	also    []string
}

func (e edit) check(t *testing.T, outcome string, message any, read func() any) {
	t.Helper()
	if (e.refusal == "") != (outcome == "200/0") || !strings.Contains(fmt.Sprint(message), e.refusal) {
		t.Errorf("%v: %s %v, want the refusal %q", e.changes, outcome, message, e.refusal)
		return
	}
	for path, value := range e.changes {
		if value != nil && e.refusal == "" {
			has(t, read(), append(e.also, path, fmt.Sprint(value))...)
		}
	}
}

func TestAgent_AnEditTakesEffectOrIsRefused(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		const moved = "http://moved"
		for i, e := range []edit{
			{changes: object{"description": "new", "future": 1, "registrationType": "SERVICE"}},
			{changes: object{"url": moved}, refusal: "url and supportedInterfaces"},
			{changes: object{"url": "http://second"}, refusal: "url and supportedInterfaces"},
			{changes: object{"url": moved, "version": "2"}, refusal: "url and supportedInterfaces"},
			{changes: object{"url": moved, "supportedInterfaces.0.url": "http://third"}, refusal: "url and supportedInterfaces"},
			{changes: object{"preferredTransport": "GRPC"}, refusal: "preferredTransport and supportedInterfaces"},
			{changes: object{"protocolVersion": "0.2.5"}, refusal: "protocolVersion and supportedInterfaces"},
			{changes: object{"additionalInterfaces.0.url": moved}, refusal: "additionalInterfaces and supportedInterfaces"},
			{changes: object{"additionalInterfaces.0.transport": "X"}, refusal: "additionalInterfaces and supportedInterfaces"},
			{changes: object{"additionalInterfaces": nil}, refusal: "additionalInterfaces and supportedInterfaces"},
			{changes: object{"url": moved, "supportedInterfaces.0.url": moved}},
			{changes: object{"url": moved, "additionalInterfaces.0.transport": "X", "supportedInterfaces": nil},
				also: []string{"supportedInterfaces.0.url", moved, "supportedInterfaces.1.protocolBinding", "X"}},
			{changes: object{"supportedInterfaces.0.url": moved}, also: []string{"url", moved}},
			{changes: object{"supportedInterfaces.0.url": moved, "version": "2"}, also: []string{"url", moved}},
			{changes: object{"supportedInterfaces.1.protocolBinding": "X"}, also: []string{"additionalInterfaces.0.transport", "X"}},
			{changes: object{"supportedInterfaces.0.protocolBinding": "X", "supportedInterfaces.0.transport": nil, "supportedInterfaces.1.transport": nil},
				also: []string{"preferredTransport", "X"}},
			{changes: object{"supportedInterfaces.0.transport": "X"}, refusal: "transport and protocolBinding"},
			{changes: object{"supportedInterfaces.1.url": nil}, refusal: "supportedInterfaces[1].url"},
			{changes: object{"capabilities.extendedAgentCard": false}, also: []string{"supportsAuthenticatedExtendedCard", "false"}},
			{changes: object{"supportsAuthenticatedExtendedCard": false}, refusal: "capabilities.extendedAgentCard"},
			{changes: object{"supportsAuthenticatedExtendedCard": nil}, refusal: "capabilities.extendedAgentCard"},
			{changes: object{"latestVersion": false}, refusal: "setAsLatest"},
		} {
			name := fmt.Sprint("a", i)
			w.want("200/0", "POST", "a2a", "agentCard",
				`{"supportsAuthenticatedExtendedCard":true,"additionalInterfaces":[{"url":"http://second","transport":"GRPC"}],`+card(name, "1")[1:])
			sent := w.want("200/0", "GET", "a2a", "agentName", name)
			outcome, message := w.http("PUT", "a2a", "agentCard", edited(sent, e.changes))
			e.check(t, outcome, message, func() any { return w.agent(name, at(sent, "version").(string), "") })
		}
		for _, field := range []string{"name", "version"} {
			w.refused(400, "url and supportedInterfaces", releaseAgent, releaseCard(edited(w.agent("a0", "", ""), object{field: "copy", "url": moved}), true))
		}
	})
}

func TestAgent_AnEditDoesNotStoreTheLiveEndpoints(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseAgent, releaseCard(card("a", "1"), true))
		w.show("agent-endpoints", "a::1", "127.0.0.1", 1, true)
		w.show("agent-endpoints", "a::1", "127.0.0.2", 100, true)
		w.want("200/0", "PUT", "a2a", "agentCard", edited(w.agent("a", "", ""), object{"description": "new"}))
		has(t, w.agent("a", "", "URL"), "description", "new", "supportedInterfaces.*.url", "[http://own]")
		w.want("400/20002", "PUT", "a2a", "agentCard", edited(w.agent("a", "", ""), object{"url": "http://moved"}))
	})
}

func TestServer_AnEditTakesEffectOrIsRefused(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		for i, e := range []edit{
			{changes: object{"description": "new", "enabled": false, "remoteServerConfig.exportPath": "/new", "resourceSpec.resources.0.uri": "b"}},
			{changes: object{"versionDetail.version": "2"}},
			{changes: object{"versionDetail.version": "2", "version": "2"}},
			{changes: object{"version": "2"}, refusal: "versionDetail.version"},
			{changes: object{"versionDetail.is_latest": false}, refusal: "is_latest"},
			{changes: object{"versionDetail.release_date": "today"}, refusal: "release_date"},
			{changes: object{"toolSpec.tools.0.name": "new"}, refusal: "toolSpecification"},
			{changes: object{"toolSpec.tools.0.name": "new", "versionDetail.version": "2", "version": "2"}, refusal: "toolSpecification"},
			{changes: object{"remoteServerConfig.serviceRef.serviceName": "new"}, refusal: "endpointSpecification"},
			{changes: object{"remoteServerConfig.serviceRef.transportProtocol": "https"}, refusal: "endpointSpecification"},
			{changes: object{"backendEndpoints.0.port": 81}, refusal: "backendEndpoints"},
			{changes: object{"frontendEndpoints": []object{{"address": "gate"}}}, refusal: "frontendEndpoints"},
			{changes: object{"capabilities": []string{"PROMPT"}}, refusal: "capabilities"},
			{changes: object{"namespaceId": "dev"}, refusal: "namespaceId"},
		} {
			name := fmt.Sprint("m", i)
			write := func(method, spec string) (string, any) {
				return w.http(method, "mcp", "serverSpecification", spec, "toolSpecification", forecast, "endpointSpecification", direct("127.0.0.2"))
			}
			write("POST", serverSpec(name, "1", true, `,"resourceSpec":{"resources":[{"uri":"a"}]}`))
			outcome, message := write("PUT", edited(w.server(name, ""), e.changes))
			e.check(t, outcome, message, func() any { return w.server(name, "") })
		}
		alone := edited(w.server("m0", ""), object{"toolSpec.tools.0.name": "new"})
		w.want("200/0", "PUT", "mcp", "serverSpecification", alone)
		has(t, w.server("m0", ""), "toolSpec.tools.*.name", "[new]", "remoteServerConfig.serviceRef.serviceName", "m0::1")
	})
}
