package requests

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// TestLegacyAddress_EveryRouteHandlesAStoredOneAndCreatesNone: an instance that an earlier
// release had accepted was still listed, and could be neither drained nor removed.
func TestLegacyAddress_EveryRouteHandlesAStoredOneAndCreatesNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Members()[0]
		m.Must(t, http.MethodPost, "/service", "serviceName=db")
		m.Must(t, http.MethodPut, "/cluster",
			"serviceName=db&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true&healthChecker="+url.QueryEscape(`{"type":"NONE"}`))
		const v1, v2, v3 = "/nacos/v1/ns", "/nacos/v2/ns", "/nacos/v3/admin/ns"
		for _, ip := range []string{"${DB_HOST}", "bücher", "fe80::1%${IF}", strings.Repeat("a", 200)} {
			key := registry.InstanceKey{Service: registry.NewServiceKey("", "", "db"), Cluster: registry.DefaultCluster, IP: ip, Port: 80}
			call := func(route string) cluster.Answer {
				method, path, _ := strings.Cut(route, " ")
				query, body := "serviceName=db&ephemeral=false&enabled=false&healthy=true&", ""
				if strings.HasPrefix(path, "/api") {
					query = "service=db&"
					body = map[string]string{"PUT /api/v1/override": `{"enabled":false}`, "PUT /api/v1/instance": `{"ephemeral":false,"enabled":false}`}[route]
				}
				a, err := m.Call(method, path+"?"+query+"port=80&ip="+url.QueryEscape(ip), body, "Content-Type: application/json")
				if err != nil {
					t.Fatal(err)
				}
				return a
			}
			check := func(routes []string, holds func(*registry.Instance) bool) {
				for _, route := range routes {
					spec := registry.Spec{Address: key.Address(), Weight: 1, Enabled: true, Healthy: true}
					for _, cmd := range []command.Command{command.Deregister{Key: key}, command.Register{Service: key.Service, Spec: spec}} {
						if _, err := m.Node.Raft().Propose(t.Context(), cmd); err != nil {
							t.Fatal(err)
						}
					}
					if a := call(route); a.Status != http.StatusOK || !holds(m.Node.State().Instance(key)) {
						t.Errorf("%s of %.20s: %d %s, instance %+v", route, ip, a.Status, a.Body, m.Node.State().Instance(key))
					}
				}
			}
			check([]string{"GET " + v1 + "/instance", "GET " + v2 + "/instance", "GET " + v3 + "/instance", "GET /api/v1/instance",
				"PUT " + v1 + "/health/instance", "PUT " + v2 + "/health/instance", "PUT " + v3 + "/health/instance",
			}, func(in *registry.Instance) bool { return in != nil })
			creating := []string{"POST " + v1 + "/instance", "PUT " + v1 + "/instance", "POST " + v2 + "/instance", "POST " + v3 + "/instance",
				"PUT /api/v1/instance", "PUT /api/v1/override"}
			check(append([]string{"PATCH " + v1 + "/instance", "PUT " + v2 + "/instance", "PUT " + v3 + "/instance",
				"PUT " + v3 + "/instance/partial"}, creating...), func(in *registry.Instance) bool { return in != nil && !in.Enabled })
			check([]string{"DELETE " + v1 + "/instance", "DELETE " + v2 + "/instance", "DELETE " + v3 + "/instance",
				"DELETE /nacos/v3/client/ns/instance", "DELETE /api/v1/instance"}, func(in *registry.Instance) bool { return in == nil })
			for _, route := range creating {
				if a := call(route); a.Status != http.StatusBadRequest || m.Node.State().Instance(key) != nil {
					t.Errorf("%s of a new %.20s: %d %s", route, ip, a.Status, a.Body)
				}
			}
		}
	})
}
