package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func compat2(o *Options) { o.V1Compat2 = true }

// healthOfHosts is the health of each host of a v1 list.
func healthOfHosts(t *testing.T, body []byte) string {
	t.Helper()
	var list struct{ Hosts []struct{ Healthy bool } }
	if err := json.Unmarshal(body, &list); err != nil || list.Hosts == nil {
		t.Fatalf("no list: %s", body)
	}
	return fmt.Sprint(list.Hosts)
}

func TestV1Compat_OnlyAThresholdAbove0ProtectsWith2(t *testing.T) {
	for _, c := range []struct {
		name             string
		change           func(*Options)
		threshold        string
		all, healthyOnly string
	}{
		{"1.4", nil, "", "[{true}]", "[{true}]"},
		{"2", compat2, "", "[{false}]", "[]"},
		{"2, with other settings", compat2, "0", "[{false}]", "[]"},
		{"2, with a threshold", compat2, "0.5", "[{true}]", "[]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, f := newTestServer(t, c.change)
			if c.threshold != "" {
				do(s, http.MethodPost, "/nacos/v1/ns/service?serviceName=s&metadata=owner=a&protectThreshold="+c.threshold)
			}
			do(s, http.MethodPost, "/nacos/v1/ns/instance?serviceName=s&ip=127.0.0.1&port=80&healthy=false")
			// The second list comes from the cache; one with env is never cached.
			for _, path := range []string{"instance/list?serviceName=s", "instance/list?serviceName=s", "instance/list?serviceName=s&env=e", "api/srvIPXT?dom=s"} {
				for query, want := range map[string]string{"": c.all, "&healthyOnly=true": c.healthyOnly} {
					if got := healthOfHosts(t, do(s, http.MethodGet, "/nacos/v1/ns/"+path+query).Body.Bytes()); got != want {
						t.Errorf("%s%s: %s, want %s", path, query, got, want)
					}
				}
			}
			for _, clusters := range []string{"", "DEFAULT,other"} {
				if got := healthOfHosts(t, s.PushList(f.Service(registry.NewServiceKey("public", "", "s")), clusters, true)); got != c.all {
					t.Errorf("UDP push for clusters %q: %s, want %s", clusters, got, c.all)
				}
			}
		})
	}
}

func TestV1Compat_AnUnknownInstanceIs404With2(t *testing.T) {
	s, f := newTestServer(t, compat2)
	seed(f, registry.NewServiceKey("public", "", "s"))
	for query, want := range map[string]string{
		"serviceName=s&ip=127.0.0.2":               "no matched ip found!",
		"serviceName=s&ip=127.0.0.1&clusterName=c": "no ips found for cluster c in service DEFAULT_GROUP@@s",
		"serviceName=t&ip=127.0.0.1":               "no ips found for cluster DEFAULT in service DEFAULT_GROUP@@t",
	} {
		wantAnswer(t, do(s, http.MethodGet, "/nacos/v1/ns/instance?port=80&"+query), http.StatusNotFound, want)
	}
}

func TestV1Compat_CreationTakesEveryValidNameWith2(t *testing.T) {
	for _, c := range v1Creations {
		s, f := newTestServer(t, compat2)
		if w := do(s, c[0], c[1]); w.Code != http.StatusOK || f.Service(registry.NewServiceKey("public", "", "a/b")) == nil {
			t.Errorf("%s %s: %d %s", c[0], c[1], w.Code, w.Body)
		}
		if w := do(s, c[0], c[1]+"&groupName=a%20b"); w.Code != http.StatusBadRequest {
			t.Errorf("%s %s with a space in the group: %d %s", c[0], c[1], w.Code, w.Body)
		}
	}
}
