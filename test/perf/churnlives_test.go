package perf

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

const configsRoute = "/nacos/v1/cs/configs"

func newService(kind string, n int) serviceRef {
	return serviceRef{fmt.Sprint(kind, "-namespace-", n/10), fmt.Sprint(kind, "-group-", n/2), fmt.Sprint(kind, "-service-", n)}
}

func lastingService(n int) serviceRef {
	return publicService(fmt.Sprint("lasting-", n%lastingServices))
}

func lastingConfig(n int) configRef {
	return configRef{"DEFAULT_GROUP", fmt.Sprint("lasting-", n%lastingConfigs)}
}

// nativeQuery names a service in /api/v1, with more pairs of parameters.
func nativeQuery(s serviceRef, more ...string) url.Values {
	query := url.Values{"namespace": {s.namespace}, "group": {s.group}, "service": {s.name}}
	for i := 0; i < len(more); i += 2 {
		query.Set(more[i], more[i+1])
	}
	return query
}

const serviceFields = `"namespace":%q,"groupName":%q,"serviceName":%q,`

func (v *visitor) change(conn *light.Light, s serviceRef, kind string) {
	v.call(conn, "InstanceRequest", serviceFields+`"type":%q,"instance":{"ip":%q,"port":%d,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true}`,
		s.namespace, s.group, s.name, kind, v.ip, firstPort)
}

func (v *visitor) subscribe(conn *light.Light, s serviceRef, on bool) {
	v.call(conn, "SubscribeServiceRequest", serviceFields+`"subscribe":%t`, s.namespace, s.group, s.name, on)
}

func (v *visitor) listen(conn *light.Light, k configRef, on bool) {
	v.call(conn, "ConfigBatchListenRequest", `"listen":%t,"configListenContexts":[{%s,"md5":""}]`, on, k.fields())
}

// application registers in a new service, or one in five in a lasting one, and subscribes to both and to one that never
// exists. One in three is drained with a time limit and a wait. Every other one deregisters before it closes.
func (v *visitor) application() {
	conn, own, other := v.dial("naming"), newService("grpc", v.n), lastingService(v.n/5)
	if v.n%5 == 0 {
		own, other = other, own
	}
	v.change(conn, own, "registerInstance")
	for _, s := range []serviceRef{own, other, newService("missing", v.n)} {
		v.subscribe(conn, s, true)
	}
	if v.stay(lifetime/2) && v.n/len(v.to)%3 == 0 {
		v.sendTo(v.node(), http.MethodPut, "/api/v1/drain", nativeQuery(own, "ip", v.ip, "port", strconv.Itoa(firstPort)),
			fmt.Sprintf(`{"for":"1m","reason":%q}`, v.name("reason")), "Content-Type", "application/json")
		v.send(http.MethodGet, "/api/v1/subscribers/wait", nativeQuery(own, "timeout", "2s"))
	}
	if v.stay(lifetime/2) && v.n%2 == 0 {
		v.change(conn, own, "deregisterInstance")
	}
}

// gatewayRoute uses new names on a connection that lasts for the whole run.
func (v *visitor) gatewayRoute() {
	conn, s, k := v.gateways[v.n%len(v.to)], newService("route", v.n), configRef{"DEFAULT_GROUP", v.name("route")}
	set := func(on bool, change, watch string) {
		v.change(conn, s, change)
		v.subscribe(conn, s, on)
		v.listen(conn, k, on)
		v.call(conn, "NamingFuzzyWatchRequest", `"groupKeyPattern":"%s>>*>>%s*","watchType":%q`, s.namespace, s.name, watch)
	}
	if set(true, "registerInstance", "WATCH"); v.stay(lifetime) {
		set(false, "deregisterInstance", "CANCEL_WATCH")
	}
}

// listener listens to a lasting configuration, to one that never exists, and to a pattern.
func (v *visitor) listener() {
	conn := v.dial("config")
	v.listen(conn, lastingConfig(v.n), true)
	v.listen(conn, configRef{"DEFAULT_GROUP", v.name("absent")}, true)
	v.call(conn, "ConfigFuzzyWatchRequest", `"groupKeyPattern":"tenant-%d>>*>>*","watchType":"WATCH"`, v.n*6/10)
	v.stay(lifetime)
}

// watcher makes a long poll for services, and one for a configuration.
func (v *visitor) watcher() {
	v.send(http.MethodGet, "/api/v1/watch", nativeQuery(newService("watched", v.n), "index", "1", "wait", "5s"))
	v.sendTo(v.node(), http.MethodPost, configsRoute+"/listener", url.Values{"Listening-Configs": {v.name("polled") + "\x02DEFAULT_GROUP\x02\x01"}}, "",
		"Long-Pulling-Timeout", "10000")
}

// httpInstance registers, lists and beats. One in four is left to expire, and one in eight asks for pushes and ignores them.
func (v *visitor) httpInstance() {
	s := newService("http", v.n)
	form := nodes.Instance{Service: s.group + "@@" + s.name, IP: v.ip, Port: firstPort + 1}.Form()
	form.Set("namespaceId", s.namespace)
	form.Set("app", v.name("http"))
	form.Set("metadata", fmt.Sprintf(`{"preserved.heart.beat.timeout":"%d","preserved.ip.delete.timeout":"%[1]d","filler":"%[2]s"}`,
		lifetime.Milliseconds(), noise(v.n, metadataSize)))
	v.send(http.MethodPost, nodes.NS+"/instance", form)
	form.Del("metadata")
	if v.err == nil && v.n%8 == 1 {
		var pushes net.PacketConn
		if pushes, v.err = sockets.ListenPacket("udp", v.ip+":0"); v.err != nil {
			return
		}
		defer pushes.Close()
		form.Set("clientIP", v.ip)
		form.Set("udpPort", strconv.Itoa(pushes.LocalAddr().(*net.UDPAddr).Port))
	}
	for _, n := range v.to {
		v.sendTo(n, http.MethodGet, nodes.NS+"/instance/list", form, "")
	}
	if v.stay(lifetime / 2) {
		v.send(http.MethodPut, nodes.NS+"/instance/beat", form)
	}
	if v.stay(lifetime/2) && v.n%4 != 0 {
		v.send(http.MethodDelete, nodes.NS+"/instance", form)
	}
}

// persistentInstance has a node's HTTP port as its address, so that its probes succeed.
func (v *visitor) persistentInstance() {
	s := newService("persistent", v.n)
	ip, port, _ := net.SplitHostPort(v.node().http)
	form := url.Values{"namespaceId": {s.namespace}, "serviceName": {s.group + "@@" + s.name}, "ip": {ip}, "port": {port}, "ephemeral": {"false"}}
	if v.send(http.MethodPost, nodes.NS+"/instance", form); v.stay(lifetime) {
		v.send(http.MethodDelete, nodes.NS+"/instance", form)
	}
}

// passingConfig publishes, reads and deletes a new configuration.
func (v *visitor) passingConfig() {
	form := url.Values{"tenant": {fmt.Sprint("tenant-", v.n/10)}, "group": {fmt.Sprint("group-", v.n/2)}, "dataId": {v.name("passing")}}
	form.Set("content", noise(v.n, contentSize))
	v.send(http.MethodPost, configsRoute, form)
	form.Del("content")
	if v.send(http.MethodGet, configsRoute, form); v.stay(lifetime) {
		v.send(http.MethodDelete, configsRoute, form)
	}
}

func (v *visitor) republish() {
	v.call(v.dial("config"), "ConfigPublishRequest", `%s,"content":%q`, lastingConfig(v.n).fields(), noise(v.n, contentSize))
}

// aiProvider releases an MCP server and an agent, serves and reads both, and deletes them. A namespace has two of each.
func (v *visitor) aiProvider() {
	conn, namespace, name := v.dial("ai"), fmt.Sprint("ai-", v.n/2), v.name("tool")
	in := fmt.Sprintf(`"namespaceId":%q,`, namespace)
	v.call(conn, "ReleaseMcpServerRequest", in+`"serverSpecification":{"name":%q,"protocol":"mcp-sse","versionDetail":{"version":"1"}}`, name)
	v.call(conn, "McpServerEndpointRequest", in+`"type":"registerEndpoint","mcpName":%q,"version":"1","address":%q,"port":%d`, name, v.ip, firstPort)
	v.call(conn, "QueryMcpServerRequest", in+`"mcpName":%q`, name)
	v.call(conn, "ReleaseAgentCardRequest", in+`"setAsLatest":true,"agentCard":{"name":%q,"version":"1","url":"http://%s","preferredTransport":"JSONRPC","protocolVersion":"0.3.0"}`, name, v.ip)
	v.call(conn, "AgentEndpointRequest", in+`"type":"registerEndpoint","agentName":%q,"endpoint":{"version":"1","address":%q,"port":%d}`, name, v.ip, firstPort)
	v.call(conn, "QueryAgentCardRequest", in+`"agentName":%q`, name)
	if v.stay(lifetime) {
		v.send(http.MethodDelete, "/nacos/v3/admin/ai/mcp", url.Values{"namespaceId": {namespace}, "mcpName": {name}})
		v.send(http.MethodDelete, "/nacos/v3/admin/ai/a2a", url.Values{"namespaceId": {namespace}, "agentName": {name}})
	}
}

// operator opens one of the pages that are computed from all services and consumers.
func (v *visitor) operator() {
	pages := []string{"problems", "applications", "changes", "weak-spots", "subscribers", "overrides"}
	v.send(http.MethodGet, "/api/v1/"+pages[v.n%len(pages)], url.Values{"namespace": {"*"}})
}
