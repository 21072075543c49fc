package explain

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

var orders = registry.NewServiceKey("", "", "orders")

func address(port uint16) registry.Address {
	return registry.Address{Cluster: "DEFAULT", IP: "::1", Port: port}
}

// viewOf has services with the ports 1 (healthy), 2 (unhealthy) and 3 (drained); 4 was evicted.
func viewOf(asked registry.ServiceKey, services ...registry.ServiceKey) View {
	all := registry.NewState()
	at := func(port uint16) *registry.Instance {
		return &registry.Instance{Spec: registry.Spec{Address: address(port), Enabled: true, Healthy: port != 2, Weight: 1}}
	}
	drain := &registry.Override{Enabled: new(bool), Reason: "disk swap", Author: "alice", Until: 120_000}
	for _, k := range services {
		all.Publish(registry.Assemble(registry.Service{Key: k}, []*registry.Instance{at(1), at(2), at(3).With(drain)}))
	}
	return View{Service: all.Service(asked), All: func() *registry.State { return all }, Events: []*timeline.Event{
		{Seq: 2, Time: 50_000, Address: address(2), Kind: timeline.Unhealthy, SilentMs: 15_310},
		{Seq: 1, Time: 40_000, Address: address(4), Kind: timeline.Evicted, SilentMs: 30_200},
	}}
}

func TestExplain_Sentences(t *testing.T) {
	const drained = "[::1]:3 is not returned: an override sets enabled false (disk swap), by alice, for another 1m0s."
	for port, want := range []string{
		0: drained, // of several, the one that is missing
		1: "[::1]:1 is returned: it is healthy and enabled, with weight 1.",
		2: "[::1]:2 is returned, but most clients skip it: it is unhealthy after 15.3s without a heartbeat, 10s ago.",
		3: drained,
		4: "[::1]:4 is gone: evicted after 30.2s without a heartbeat, 20s ago; " +
			"there is [::1]:1 in cluster DEFAULT of public/DEFAULT_GROUP@@orders (other port).",
	} {
		got := Explain(viewOf(orders, orders), Question{Service: orders, IP: "::1", Port: uint16(port), Now: 60_000})
		if got.Summary != want {
			t.Errorf("port %d:\n%s\nwant\n%s", port, got.Summary, want)
		}
	}
}

func TestExplain_NearMissesAreRankedBoundedAndPermitted(t *testing.T) {
	v := viewOf(orders, registry.NewServiceKey("a", "G", "Order"), registry.NewServiceKey("b", "", "billing"),
		registry.NewServiceKey("secret", "", "orders"), registry.NewServiceKey("z", "", "orders"))
	q := Question{Service: orders, IP: "::1", Port: 2}
	q.MayRead = func(k registry.ServiceKey) bool { return k.Namespace != "secret" }
	var got []string
	for _, m := range Explain(v, q).NearMisses {
		got = append(got, fmt.Sprint(m.Key.Service.Namespace, m.Key.Port))
	}
	if want := []string{"z2", "z1", "z3", "a2", "a1"}; !slices.Equal(got, want) {
		t.Errorf("near misses %v, want %v", got, want)
	}
}

func TestExplain_TheSameAddressInAnotherGroupComesBeforeOtherPorts(t *testing.T) {
	v := viewOf(orders, orders)
	moved := registry.NewServiceKey("", "SHOP", "orders")
	v.All().Publish(registry.Assemble(registry.Service{Key: moved}, []*registry.Instance{{Spec: registry.Spec{Address: address(9)}}}))
	if got := Explain(v, Question{Service: orders, IP: "::1", Port: 9}).NearMisses; len(got) != 4 || got[0].Differs != "group" {
		t.Errorf("near misses %+v", got)
	}
}

func TestExplain_ForbiddenDoesNotTellWhatExists(t *testing.T) {
	q := Question{Service: orders, IP: "::1", MayRead: func(registry.ServiceKey) bool { return false }}
	if got := Explain(viewOf(orders, orders), q); got.Verdict != Forbidden || !reflect.DeepEqual(got, Explain(View{}, q)) {
		t.Errorf("%+v", got)
	}
}

func TestSimilar(t *testing.T) {
	for name, want := range map[string]bool{
		"orders": true, "order": true, "oorders": true, "ordres": true, "orderz": true,
		"orde": false, "border": false, "ordxxs": false, "": false,
	} {
		if Similar("orders", name) != want || Similar(name, "orders") != want {
			t.Errorf("%q: want %t", name, want)
		}
	}
}
