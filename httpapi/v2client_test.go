package httpapi

import (
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// The list holds the subscribers of one service, where the query that finds them matches
// parts of names, and one row for an address with two lists of clusters.
func TestV2Subscribers(t *testing.T) {
	t.Parallel()
	sub := func(name, addr, clusters string) notify.Subscriber {
		return notify.Subscriber{Service: registry.NewServiceKey("", "", name), Addr: netip.MustParseAddrPort(addr), Clusters: clusters}
	}
	p := &fakePusher{subs: []notify.Subscriber{
		sub("svc", "10.0.0.1:5000", ""), sub("svc", "10.0.0.1:5000", "a"), sub("svc", "10.0.0.2:5001", ""), sub("svc-2", "10.0.0.3:5002", ""),
	}}
	s, _ := newTestServer(t, func(o *Options) { o.Pusher = p })
	wantAnswer(t, do(s, http.MethodGet, request.V2NamingPrefix+"/client/service/subscriber/list?serviceName=svc"), 200,
		`{"code":0,"message":"success","data":[{"clientId":"10.0.0.1:5000#true","ip":"10.0.0.1","port":5000},{"clientId":"10.0.0.2:5001#true","ip":"10.0.0.2","port":5001}]}`)
}

// A list of the open API subscribed nobody, and subscribers were no clients.
func TestV2List_SubscribesByUDP(t *testing.T) {
	t.Parallel()
	p := new(fakePusher)
	s, f := newTestServer(t, func(o *Options) { o.Pusher = p })
	if _, err := f.Propose(t.Context(), put("svc", "10.0.0.1", "DEFAULT", true)); err != nil {
		t.Fatal(err)
	}
	list := request.V2NamingPrefix + "/instance/list?serviceName=svc&groupName=DEFAULT_GROUP&clusterName=DEFAULT"
	for target, agent := range map[string]string{
		list: "Nacos-Java-Client:v2.5.1", list + "&port=0": "Nacos-Java-Client:v2.5.1", list + "&port=5000": "curl/8.0", list + "&udpPort=5000&clientIP=10.0.0.9": "Nacos-Java-Client:v2.5.1",
	} {
		if code, body := askAs(s, target, agent); code != http.StatusOK || len(p.subs) != 0 {
			t.Errorf("%s by %s: %d %s, subscribed %v", target, agent, code, body, p.subs)
		}
	}
	if code, body := askAs(s, list+"&ip=10.0.0.9&port=5000&app=shop", "Nacos-Java-Client:v2.5.1"); code != http.StatusOK {
		t.Fatalf("%d %s", code, body)
	}
	want := notify.Subscriber{Service: registry.NewServiceKey("", "", "svc"), Clusters: "DEFAULT", Addr: netip.MustParseAddrPort("10.0.0.9:5000"),
		Agent: "Nacos-Java-Client:v2.5.1", App: "shop", Grouped: true, Named: true}
	if len(p.subs) != 1 || p.subs[0] != want || p.told[0] == nil {
		t.Errorf("subscribed %+v, told of %v, want %+v", p.subs, p.told, want)
	}
}

func TestV2Clients_SubscribersAreClients(t *testing.T) {
	t.Parallel()
	sub := notify.Subscriber{Service: registry.NewServiceKey("dev", "G", "svc"), Addr: netip.MustParseAddrPort("10.0.0.9:5000"), Agent: "Nacos-Go-Client:v1.0.1", App: "shop"}
	s, f := newTestServer(t, func(o *Options) { o.Pusher = &fakePusher{subs: []notify.Subscriber{sub}} })
	if _, err := f.Propose(t.Context(), put("svc", "10.0.0.1", "DEFAULT", true)); err != nil {
		t.Fatal(err)
	}
	const client = "?clientId=10.0.0.9:5000%23true"
	for path, want := range map[string]string{
		"/client/list":                                       `["10.0.0.1:80#true","10.0.0.9:5000#true"]`,
		"/client" + client:                                   `{"clientId":"10.0.0.9:5000#true","ephemeral":true,"lastUpdatedTime":0,"clientType":"ipPort","clientIp":"10.0.0.9","clientPort":"5000"}`,
		"/client/publish/list" + client:                      `[]`,
		"/client/subscribe/list" + client:                    `[{"namespace":"dev","group":"G","serviceName":"svc","subscriberInfo":{"app":"shop","agent":"Nacos-Go-Client:v1.0.1","addr":"10.0.0.9:5000"}}]`,
		"/client/subscribe/list?clientId=10.0.0.1:80%23true": `[]`,
	} {
		wantAnswer(t, do(s, http.MethodGet, request.V2NamingPrefix+path), 200, `{"code":0,"message":"success","data":`+want+`}`)
	}
	wantAnswer(t, do(s, http.MethodGet, request.V2NamingPrefix+"/client?clientId=10.0.0.9:5000%23false"), 404,
		`{"code":20004,"message":"resource not found","data":"clientId [ 10.0.0.9:5000#false ] not exist"}`)
	w := do(s, http.MethodGet, request.V2NamingPrefix+"/ops/metrics?onlyStatus=false")
	if want := `"subscribeCount":1,"clientCount":2,"connectionBasedClientCount":0,"ephemeralIpPortClientCount":2,"persistentIpPortClientCount":0,"responsibleClientCount":2,"cpu":`; !strings.Contains(w.Body.String(), want) {
		t.Errorf("metrics %s, want %s", w.Body, want)
	}
}
