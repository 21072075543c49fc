package grpc

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// fields are the values of an instance that an update can lose.
type fields struct {
	Weight           float64
	Enabled, Healthy bool
	Metadata         map[string]string
}

// provider is the only instance of its service. Nothing listens at its address, so a persistent one is unhealthy.
type provider struct {
	service, zone        string
	overGRPC, persistent bool
	client               *grpcclient.Client
	drained              bool
	want                 fields
}

const (
	providerIP  = "127.0.0.9"
	drainedZone = "a"
)

func (p *provider) register(t *testing.T, m *cluster.Member) {
	if !p.overGRPC {
		m.MustRegister(p.service, providerIP, 80, "weight=3", "metadata=zone="+p.zone, fmt.Sprint("ephemeral=", !p.persistent))
		return
	}
	body := grpcclient.InstanceBody(p.service, "registerInstance", providerIP, 80)
	own := grpcclient.Object{"weight": 3, "ephemeral": !p.persistent, "metadata": grpcclient.Object{"zone": p.zone}}
	maps.Copy(body["instance"].(grpcclient.Object), own)
	request := "InstanceRequest"
	if p.persistent {
		request = "PersistentInstanceRequest"
	}
	p.client = dial(t, m)
	p.client.OK(request, body)
}

// has returns the instance's values without its drains.
func (p *provider) has(m *cluster.Member) fields {
	address := registry.Address{Cluster: registry.DefaultCluster, IP: providerIP, Port: 80}
	in := m.Node.State().Instance(address.In(registry.NewServiceKey("", "", p.service))).Edited()
	if in == nil {
		return fields{}
	}
	got := fields{Weight: in.Weight, Enabled: in.Enabled, Healthy: in.Healthy, Metadata: map[string]string{}}
	for _, pair := range in.Metadata {
		got.Metadata[pair.Key] = pair.Value
	}
	return got
}

type updateRoute struct {
	method, path, agent string
	// needsAll is set if the route refuses a request that omits a field.
	needsAll bool
}

var updateRoutes = []updateRoute{
	{method: http.MethodPut, path: v1Instance, agent: "curl/8.0"},
	{method: http.MethodPut, path: v1Instance, agent: java2},
	{method: http.MethodPut, path: v1Instance, agent: "Nacos-Python-Client:v0.1.16"},
	{method: http.MethodPatch, path: v1Instance},
	{method: http.MethodPut, path: "/nacos/v2/ns/instance"},
	{method: http.MethodPatch, path: "/nacos/v2/ns/instance", needsAll: true},
	{method: http.MethodPut, path: "/nacos/v3/admin/ns/instance"},
	{method: http.MethodPut, path: "/nacos/v3/admin/ns/instance/partial"},
}

// update sends a random choice of fields on a random route, and returns the request.
func (p *provider) update(t *testing.T, r *rand.Rand, m *cluster.Member, compat string) string {
	route := updateRoutes[r.IntN(len(updateRoutes))]
	names := func() bool { return r.IntN(3) == 0 || route.needsAll }
	query := url.Values{"serviceName": {p.service}, "ip": {providerIP}, "port": {"80"}}
	if route.needsAll {
		query.Set("serviceName", "DEFAULT_GROUP@@"+p.service)
	}
	if names() {
		p.want.Weight = float64(1 + r.IntN(4))
		query.Set("weight", fmt.Sprint(p.want.Weight))
	}
	if names() {
		p.want.Enabled = r.IntN(2) == 0
		query.Set("enabled", strconv.FormatBool(p.want.Enabled))
	}
	if names() {
		p.want.Metadata["note"] = strconv.Itoa(r.IntN(100))
		metadata := "note=" + p.want.Metadata["note"]
		if compat == "1.4" && route.path == v1Instance { // where the metadata is one field
			metadata += ",zone=" + p.zone
		}
		query.Set("metadata", metadata)
	}
	target := route.path + "?" + query.Encode()
	a, err := m.Call(route.method, target, "", "User-Agent: "+route.agent)
	if err != nil || a.Status != http.StatusOK {
		t.Fatalf("%s %s: %d %s, %v", route.method, target, a.Status, a.Body, err)
	}
	return fmt.Sprint(route.method, " ", target, " from ", route.agent)
}

// disturb lets something else happen to the instance, and says what.
func (p *provider) disturb(t *testing.T, r *rand.Rand, m *cluster.Member) string {
	switch choice := r.IntN(3); {
	case choice == 0 && p.zone != drainedZone:
		method := http.MethodPut
		if p.drained {
			method = http.MethodDelete
		}
		p.drained = !p.drained
		native[apiv1.Result](t, m, method, "/drain?port=80&ip="+providerIP+"&service="+p.service, "")
		return method + " of a drain"
	case choice == 1 && p.overGRPC:
		p.client.Close()
		time.Sleep(100 * time.Millisecond)
		p.register(t, m)
		p.awaitProbe(m)
		return "a reconnect"
	}
	time.Sleep(2 * time.Second)
	return "a pause for probes"
}

// awaitProbe waits until a persistent instance, whose registration says that it is healthy, has failed a probe.
func (p *provider) awaitProbe(m *cluster.Member) {
	for i := 0; i < 100 && p.persistent && p.has(m).Healthy; i++ {
		time.Sleep(100 * time.Millisecond)
	}
}

func (p *provider) check(t *testing.T, m *cluster.Member, consumer *grpcclient.Client, after string) {
	t.Helper()
	if got := p.has(m); !reflect.DeepEqual(got, p.want) {
		t.Fatalf("%s after %s:\n got %+v\nwant %+v", p.service, after, got, p.want)
	}
	want := p.want.Enabled && !p.drained && p.zone != drainedZone
	query := grpcclient.Object{"namespace": "public", "serviceName": p.service, "groupName": "DEFAULT_GROUP"}
	lists := map[string]string{
		"v1":   m.Must(t, http.MethodGet, v1Instance+"/list", "serviceName="+p.service),
		"v2":   m.Must(t, http.MethodGet, "/nacos/v2/ns/instance/list", "serviceName="+p.service),
		"gRPC": fmt.Sprint(consumer.OK("ServiceQueryRequest", query)),
	}
	for protocol, list := range lists {
		if strings.Contains(list, providerIP) != want {
			t.Fatalf("%s after %s: it should be listed: %t, but %s has %s", p.service, after, want, protocol, list)
		}
	}
}

func everyKindOfProvider() (all []*provider) {
	for _, zone := range []string{drainedZone, "b"} {
		for _, overGRPC := range []bool{false, true} {
			for _, persistent := range []bool{false, true} {
				all = append(all, &provider{
					service: fmt.Sprintf("zone-%s-grpc-%t-persistent-%t", zone, overGRPC, persistent),
					zone:    zone, overGRPC: overGRPC, persistent: persistent,
					want: fields{Weight: 3, Enabled: true, Healthy: !persistent, Metadata: map[string]string{"zone": zone}},
				})
			}
		}
	}
	return all
}

func TestUpdate_ChangesOnlyTheFieldsThatItNames(t *testing.T) {
	for _, compat := range []string{"2", "1.4"} {
		t.Run(compat, func(t *testing.T) {
			r := rand.New(rand.NewPCG(longform.Seed(t), 0))
			memnet.Test(t, func(t *testing.T) {
				c := newest(t, longform.Either(1, 3), func(o *server.Options) { o.V1Compat = compat })
				sendRandomUpdates(t, r, c, compat)
			})
		})
	}
}

func sendRandomUpdates(t *testing.T, r *rand.Rand, c *cluster.Cluster, compat string) {
	providers, leader := everyKindOfProvider(), c.Leader()
	for _, p := range providers {
		p.register(t, leader)
		if !p.overGRPC && !p.persistent {
			defer c.Beating(1, func(m *cluster.Member, _ int) bool {
				return m.FullBeat(p.service, providerIP, 80, `,"weight":3,"metadata":{"zone":"`+p.zone+`"}`)
			})()
		}
		p.awaitProbe(leader)
	}
	native[apiv1.StandingDrainResult](t, leader, http.MethodPut, "/standing-drain?select=metadata.zone="+drainedZone, "{}")
	members := c.Members()
	consumers := map[*cluster.Member]*grpcclient.Client{}
	for _, m := range members {
		consumers[m] = dial(t, m)
	}
	for range longform.Either(400, 4000) {
		p, m := providers[r.IntN(len(providers))], members[r.IntN(len(members))]
		if r.IntN(8) == 0 {
			p.check(t, m, consumers[m], p.disturb(t, r, m))
		} else {
			p.check(t, m, consumers[m], p.update(t, r, m, compat))
		}
	}
}
