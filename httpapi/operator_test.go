package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

var switchRoutes = []string{"/nacos/v1/ns/operator/switches", "/nacos/v2/ns/ops/switches", "/nacos/v3/admin/ns/ops/switches"}

// Nacos sets some switches under one name and shows them under another.
func TestSwitches_EachIsSetUnderAllOfItsNames(t *testing.T) {
	for _, c := range []struct{ entry, value, shown string }{
		{"check", "false", "healthCheckEnabled"}, {"healthCheckEnabled", "false", "healthCheckEnabled"},
		{"healthCheckTimes", "7", "checkTimes"}, {"checkTimes", "7", "checkTimes"},
		{"pushCacheMillis", "20000", "defaultPushCacheMillis"}, {"defaultPushCacheMillis", "20000", "defaultPushCacheMillis"},
	} {
		for _, route := range switchRoutes {
			s, _ := newTestServer(t, nil)
			w := do(s, http.MethodPut, route+"?entry="+c.entry+"&value="+c.value)
			if w.Code != http.StatusOK || !strings.Contains(do(s, http.MethodGet, route).Body.String(), `"`+c.shown+`":`+c.value+",") {
				t.Errorf("%s, %s: %d %s", route, c.entry, w.Code, w.Body)
			}
		}
	}
}

func TestSwitches_ValuesThatChangeNothingHereAreAccepted(t *testing.T) {
	s, f := newTestServer(t, nil)
	for query, want := range map[string]int{
		"overriddenServerStatus&value=UP": 200, "overriddenServerStatus&value=null": 200, "overriddenServerStatus&value=DOWN": 400,
		"autoChangeHealthCheckEnabled&value=false": 200, "autoChangeHealthCheckEnabled&value=true": 200,
		"autoChangeHealthCheckEnabled&value=maybe": 400,
	} {
		entry, _, _ := strings.Cut(query, "&")
		for _, route := range switchRoutes {
			w := do(s, http.MethodPut, route+"?entry="+query)
			if w.Code != want || want != 200 && !strings.Contains(w.Body.String(), entry) {
				t.Errorf("%s, %s: %d %s, want %d", route, query, w.Code, w.Body, want)
			}
		}
	}
	if len(f.proposed) > 0 {
		t.Errorf("proposed %v", f.proposed)
	}
}

func TestOperatorMetrics_CountClientsOnRequest(t *testing.T) {
	key := registry.NewServiceKey("", "", "s")
	s, _ := newTestServer(t, func(o *Options) {
		o.Pusher = &fakePusher{subs: []notify.Subscriber{{Service: key, Addr: netip.MustParseAddrPort("127.0.0.1:9"), Connection: "c1"}}}
		o.Connections = func(context.Context, report.ConnectionQuery) []report.Connection {
			return []report.Connection{{ID: "c1"}}
		}
	})
	for _, query := range []string{"port=1", "port=2", "port=3&ephemeral=false"} {
		do(s, http.MethodPost, "/nacos/v1/ns/instance?serviceName=s&ip=127.0.0.1&"+query)
	}
	var got map[string]any
	if err := json.Unmarshal(do(s, http.MethodGet, "/nacos/v1/ns/operator/metrics?onlyStatus=false").Body.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]float64{
		"instanceCount": 3, "responsibleInstanceCount": 3, "subscribeCount": 1, "clientCount": 4, "connectionBasedClientCount": 1,
		"ephemeralIpPortClientCount": 2, "persistentIpPortClientCount": 1, "responsibleClientCount": 4,
	} {
		if got[name] != want {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
}

func TestSubscribers_ConnectionsOfOneApplicationOnOneHostAreOneRow(t *testing.T) {
	p := &fakePusher{}
	s, _ := newTestServer(t, func(o *Options) { o.Pusher = p })
	for _, c := range []struct{ addr, reported, app, connection string }{
		{"127.0.0.1:1", "10.0.0.1", "shop", "c1"},
		{"127.0.0.1:2", "10.0.0.1", "billing", "c2"},
		{"127.0.0.1:3", "10.0.0.1", "shop", "c3"},                        // the same row as c1
		{"127.0.0.1:4", "10.0.0.2", "shop", "c4"},                        // another host behind the same proxy
		{"127.0.0.1:5", "", "shop", ""}, {"127.0.0.1:6", "", "shop", ""}, // UDP subscribers differ by their ports
	} {
		p.subs = append(p.subs, notify.Subscriber{Service: registry.NewServiceKey("", "", "s"), Agent: "Nacos-Java-Client:v2.5.1",
			Addr: netip.MustParseAddrPort(c.addr), ClientIP: c.reported, App: c.app, Connection: c.connection})
	}
	for path, want := range map[string]string{
		"/nacos/v1/ns/service/subscribers": `"count":5`, "/nacos/v3/admin/ns/service/subscribers": `"totalCount":5`,
	} {
		if body := do(s, http.MethodGet, path+"?serviceName=s").Body.String(); !strings.Contains(body, want) || strings.Contains(body, "127.0.0.1:3") {
			t.Errorf("%s: %s", path, body)
		}
	}
}
