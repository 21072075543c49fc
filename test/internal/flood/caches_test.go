package flood

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// The filler sends each cache more than a node with memoryLimit may keep, from as little state as possible.
const longLists, largeContents, toolVersions = 20, 12, 16

// filler fills the caches and queues that lie outside the budget (see internal/limits/DESIGN.md), through one node.
type filler struct {
	tb   testing.TB
	node *nodes.Node
	web  web
	dial dialer
}

func (f filler) http(request, body string) {
	f.tb.Helper()
	_, err := f.web.call(f.tb.Context(), f.node, request, body)
	if err != nil {
		f.tb.Fatalf("%.100s: %v", request, err)
	}
}

// connect returns a function that makes calls on a new gRPC connection, and one that closes it.
func (f filler) connect() (call func(message), end func()) {
	l, err := openLink(f.tb.Context(), f.node, f.web.token, f.dial)
	if err != nil {
		f.tb.Fatal(err)
	}
	f.tb.Cleanup(l.close)
	return func(m message) {
		if _, err := l.call(f.tb.Context(), m); err != nil {
			f.tb.Fatalf("%s: %v", m.kind, err)
		}
	}, l.close
}

// write fills what all nodes derive from the log, and stores what read needs.
func (f filler) write() {
	f.fillTimelineAndDepartures()
	f.fillOutbox()
	for i := range toolVersions { // each {} grows to 21 bytes
		f.http("POST /nacos/v3/admin/ai/mcp?namespaceId=flood", url.Values{
			"serverSpecification": {fmt.Sprintf(`{"name":"tools%d","protocol":"stdio","version":"1"}`, i)},
			"toolSpecification":   {`{"tools":[` + repeated("{}", 120_000) + "]}"},
		}.Encode())
	}
	for i := range largeContents { // these also fill Raft's log cache
		f.http("POST /nacos/v1/cs/configs", fmt.Sprintf("tenant=flood&group=cached&dataId=c%d&content=%s", i, strings.Repeat("x", 1<<20)))
	}
}

func (f filler) fillTimelineAndDepartures() {
	call, end := f.connect()
	defer end()
	for i := range 800 {
		call(batch(fmt.Sprintf("%0480d", i), 32, "{}"))
	}
}

// fillOutbox has its effect on a node with a webhook that is down.
func (f filler) fillOutbox() {
	for group := range 6 {
		changes := joined(500, func(i int) string {
			return fmt.Sprintf(`{"action":"publish","namespace":"flood","group":"told%d","dataId":"%0250d","content":"x"}`, group, i)
		})
		f.http("POST /api/v1/configs/changes?reason="+strings.Repeat("x", 1000), `{"changes":[`+changes+`]}`)
	}
}

// read fills the caches that a node keeps for its own clients.
func (f filler) read() {
	call, _ := f.connect()
	for i := range toolVersions {
		f.http(fmt.Sprint("GET /nacos/v3/admin/ai/mcp?namespaceId=flood&mcpName=tools", i), "")
		call(messagef("QueryMcpServerRequest", `{"namespaceId":"flood","mcpName":"tools%d"}`, i))
	}
	for i := range largeContents {
		call(messagef("ConfigQueryRequest", `{"tenant":"flood","group":"cached","dataId":"c%d"}`, i))
	}
	f.fillLists(call)
	f.fillClosedConnections()
	for i := range 7000 { // pollers
		f.http(fmt.Sprintf("GET /nacos/v1/ns/instance/list?namespaceId=flood&serviceName=p%0480d&clusters=%s", i, repeated("cluster", 1000)), "")
	}
}

func (f filler) fillClosedConnections() {
	for range 12 {
		call, end := f.connect()
		for i := range 200 {
			call(messagef("SubscribeServiceRequest", `{"namespace":"flood","serviceName":"s%0480d","clusters":%q,"subscribe":true}`, i, repeated("cluster", 1000)))
		}
		end()
	}
}

// fillLists reads long lists, of which a cache keeps twice its bound. Their instances fill the events for watches.
func (f filler) fillLists(call func(message)) {
	for i := range longLists {
		service := fmt.Sprint("long", i)
		call(batch(service, 60, fmt.Sprintf(`{"a":"%016000d"}`, i)))
		for _, cluster := range []string{"", "DEFAULT"} {
			for _, healthy := range []bool{false, true} {
				f.http(fmt.Sprintf("GET /nacos/v1/ns/instance/list?namespaceId=flood&serviceName=%s&clusters=%s&healthyOnly=%t", service, cluster, healthy), "")
				call(messagef("ServiceQueryRequest", `{"namespace":"flood","serviceName":%q,"cluster":%q,"healthyOnly":%t}`, service, cluster, healthy))
			}
		}
	}
}
