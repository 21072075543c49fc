package httpapi

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// seed stores a healthy instance at 127.0.0.1:80, as a gRPC client could.
func seed(f *fake, key registry.ServiceKey) {
	f.put(key, registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "127.0.0.1", Port: 80},
		Weight: 1, Enabled: true, Healthy: true, Ephemeral: true})
	f.edit(key, func(d *registry.Draft) {
		d.PutCluster(registry.Cluster{Name: "DEFAULT", Checker: registry.Checker{Type: registry.CheckNone}})
	})
}

func TestNames_EveryRouteHandlesAServiceThatExists(t *testing.T) {
	const at, beat = "&ip=127.0.0.1&port=80", `&beat={"ip":"127.0.0.1","port":80}`
	// PLAIN is the name beside its group, GROUPED the two as one name, KEY that with the namespace.
	requests := []string{
		"POST /v1/ns/instance?GROUPED" + at, "PUT /v1/ns/instance?GROUPED&enabled=false" + at,
		"PATCH /v1/ns/instance?GROUPED&weight=2" + at, "DELETE /v1/ns/instance?GROUPED" + at,
		"GET /v1/ns/instance?GROUPED" + at, "PUT /v1/ns/instance/beat?GROUPED" + beat,
		"PUT /v1/ns/instance/metadata/batch?GROUPED&metadata=a=b&consistencyType=ephemeral",
		"PUT /v1/ns/service?GROUPED&protectThreshold=0.5", "PUT /v1/ns/health?GROUPED&healthy=false" + at,
		`PUT /v1/ns/cluster?GROUPED&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&healthChecker={"type":"NONE"}`,
		"DELETE /v1/ns/instance?GROUPED" + at + " DELETE /v1/ns/service?GROUPED",

		"POST /v2/ns/instance?V2" + at, "PUT /v2/ns/instance?V2" + at, "GET /v2/ns/instance?V2" + at,
		"PATCH /v2/ns/instance?GROUPED&weight=2&enabled=true&metadata=a=b" + at, "GET /v2/ns/instance/list?V2",
		"PUT /v2/ns/instance/beat?GROUPED" + beat, "PUT /v2/ns/instance/metadata/batch?V2&metadata=a=b",
		"GET /v2/ns/service?V2", "PUT /v2/ns/service?V2", "PUT /v2/ns/health?V2&healthy=false" + at,
		"GET /v2/ns/service/list?V2", "GET /v2/ns/client/service/publisher/list?V2" + at, "GET /v2/ns/instance/statuses/KEY",
		"DELETE /v2/ns/instance?V2" + at + " DELETE /v2/ns/service?V2",

		"POST /v3/client/ns/instance?PLAIN" + at, "POST /v3/client/ns/instance?PLAIN&heartBeat=true" + at,
		"GET /v3/client/ns/instance/list?PLAIN", "PUT /v3/admin/ns/instance?PLAIN" + at, "GET /v3/admin/ns/service?PLAIN",
		"GET /v3/admin/ns/service/list?PLAIN&pageNo=1&pageSize=9",
		"DELETE /v3/admin/ns/instance?PLAIN" + at + " DELETE /v3/admin/ns/service?PLAIN",
	}
	for _, n := range []struct{ namespace, group, name string }{
		{"public", "DEFAULT_GROUP", "providers:x.Outer$Api::"}, {"public", "DEFAULT_GROUP", "a/b+c/"},
		{"public", "g$1", "s"}, {"team.a", "DEFAULT_GROUP", "s"}, {strings.Repeat("n", 100), "DEFAULT_GROUP", "s"},
		{"public", "DEFAULT_GROUP", "@s"}, {"public", "DEFAULT_GROUP", "a@@b"},
	} {
		key := registry.ServiceKey{Namespace: n.namespace, Grouped: n.group + "@@" + n.name}
		plain := url.Values{"namespaceId": {n.namespace}, "groupName": {n.group}, "serviceName": {n.name}}.Encode()
		grouped := url.Values{"namespaceId": {n.namespace}, "serviceName": {key.Grouped}}.Encode()
		v2 := plain
		if strings.Contains(n.name, "@@") {
			v2 = grouped
		}
		fill := strings.NewReplacer("PLAIN", plain, "GROUPED", grouped, "V2", v2, "KEY", url.PathEscape(n.namespace+"##"+key.Grouped))
		s, f := newTestServer(t, nil)
		for _, line := range requests {
			f.reset()
			seed(f, key)
			for words := strings.Fields(fill.Replace(line)); len(words) > 0; words = words[2:] {
				w := do(s, words[0], "/nacos"+words[1])
				if body := w.Body.String(); w.Code != http.StatusOK || strings.Contains(body, "[]") && !strings.Contains(body, "127.0.0.1") {
					t.Errorf("%s %s: %d %s", words[0], words[1], w.Code, body)
				}
			}
			if services, _ := f.Counts(); services > 1 {
				t.Errorf("%s made a second service beside %s", line, key)
			}
		}
	}
}

// v1Creations are the requests of v1 that can create the service a/b.
var v1Creations = [][2]string{
	{http.MethodPost, "/nacos/v1/ns/instance?serviceName=a/b&ip=127.0.0.1&port=80"},
	{http.MethodPut, "/nacos/v1/ns/instance?serviceName=a/b&ip=127.0.0.1&port=80"},
	{http.MethodPut, `/nacos/v1/ns/instance/beat?serviceName=a/b&beat={"ip":"127.0.0.1","port":80}`},
	{http.MethodPost, "/nacos/v1/ns/service?serviceName=a/b"},
}

func TestNames_OnlyCreationThroughV1HasTheRuleOfNacos1(t *testing.T) {
	s, _ := newTestServer(t, nil)
	for _, c := range v1Creations {
		wantAnswer(t, do(s, c[0], c[1]), http.StatusBadRequest,
			"caused: dom name can only have these characters: 0-9a-zA-Z-._:, current: DEFAULT_GROUP@@a/b;")
	}
	wantAnswer(t, do(s, http.MethodDelete, "/nacos/v1/ns/instance?serviceName=a/b&ip=127.0.0.1&port=80"), http.StatusOK, "ok")
	for target, want := range map[string]int{
		"/nacos/v2/ns/instance?serviceName=a/b&ip=127.0.0.1&port=80":   http.StatusOK,
		"/nacos/v2/ns/service?serviceName=a$b":                         http.StatusOK,
		"/nacos/v2/ns/service?serviceName=a%3Cb":                       http.StatusBadRequest,
		"/nacos/v2/ns/service?serviceName=s&groupName=g$1":             http.StatusBadRequest,
		"/nacos/v2/ns/service?serviceName=s&namespaceId=team.a":        http.StatusBadRequest,
		"/nacos/v3/admin/ns/service?serviceName=s&groupName=g$1":       http.StatusBadRequest,
		"/nacos/v3/admin/ns/service?serviceName=s&namespaceId=team.a":  http.StatusBadRequest,
		"/nacos/v3/admin/ns/service?serviceName=@s":                    http.StatusBadRequest,
		"/nacos/v2/ns/service?serviceName=DEFAULT_GROUP@@one@@another": http.StatusBadRequest,
	} {
		if w := do(s, http.MethodPost, target); w.Code != want {
			t.Errorf("POST %s: %d %s, want %d", target, w.Code, w.Body, want)
		}
	}
}

func TestNames_AFollowerCatchesUpBeforeItRefusesOne(t *testing.T) {
	s, f := newTestServer(t, nil)
	f.readIndex = func(context.Context) (uint64, error) {
		seed(f, registry.NewServiceKey("public", "", "a/b"))
		return f.Applied(), nil
	}
	wantAnswer(t, do(s, v1Creations[0][0], v1Creations[0][1]), http.StatusOK, "ok")
}
