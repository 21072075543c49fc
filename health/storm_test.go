package health

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// registerIn puts an instance into a service of its own.
func (w *world) registerIn(service, ip string) registry.InstanceKey {
	w.t.Helper()
	s := specOf(registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 80})
	k := registry.NewServiceKey("", "", service)
	if res := w.apply("client", 0, command.Register{Service: k, Spec: s}); res.Err != nil {
		w.t.Fatal(res.Err)
	}
	return s.Address.In(k)
}

// silentTogether are 300 instances, by what they have in common.
var silentTogether = []struct {
	by, name string
	service  func(i int) string
	ip       func(i int) string
}{
	{
		"service", "public/DEFAULT_GROUP@@short-lived",
		func(int) string { return "short-lived" }, func(i int) string { return fmt.Sprintf("10.%d.%d.1", i/200, i%200) },
	},
	{
		"address", "10.9.9.9",
		func(i int) string { return fmt.Sprintf("short-lived-%d", i) }, func(int) string { return "10.9.9.9" },
	},
	{
		"network", "10.9.1.0/24",
		func(i int) string { return fmt.Sprintf("short-lived-%d", i) }, func(i int) string { return fmt.Sprintf("10.9.%d.%d", i%2, i/2) },
	},
}

// TestStorm_AnUnrelatedInstanceDoesNotWait: while 300 short-lived instances of one client died
// within a beat timeout, an unrelated one that died too waited one more delete timeout.
func TestStorm_AnUnrelatedInstanceDoesNotWait(t *testing.T) {
	for _, row := range silentTogether {
		t.Run(row.by, func(t *testing.T) {
			inWorld(t, func(w *world, n1, _, _ *node) {
				var many []registry.InstanceKey
				for i := range 300 {
					many = append(many, w.registerIn(row.service(i), row.ip(i)))
				}
				unrelated := w.registerIn("orders", "172.16.5.5")
				if row.by == "service" { // at the address of one of the many, in a service of its own
					unrelated = w.registerIn("orders", row.ip(0))
				}
				living := w.registerIn("orders", "172.16.5.6")
				for range 8 {
					time.Sleep(5 * time.Second)
					n1.beat(living)
				}
				if got := w.health(unrelated); got != "gone" {
					t.Errorf("the unrelated one is %s after 40 s", got)
				}
				for _, key := range many {
					if got := w.health(key); got != "down" {
						t.Fatalf("%s is %s after 40 s: it fell silent with 299 others", key, got)
					}
				}
				s := n1.monitor.Status()
				if !s.Storm || s.StormHeld != 300 || !slices.ContainsFunc(s.StormGroups, func(g report.StormGroup) bool {
					return g.By == row.by && g.Name == row.name && g.Leases >= 150
				}) {
					t.Errorf("status %+v", s)
				}
				if got := n1.metric("rollcall_health_storm_group_leases", row.by); got < 150 {
					t.Errorf("metric says %v", got)
				}
				time.Sleep(25 * time.Second)
				if got := w.health(many[0]); got != "gone" {
					t.Errorf("%s after 65 s", got)
				}
				time.Sleep(time.Second)
				if s = n1.monitor.Status(); s.Storm || len(s.StormGroups) != 0 {
					t.Errorf("status %+v, want no storm", s)
				}
			})
		})
	}
}

func TestStorm_SpreadOverTheClusterHoldsEverything(t *testing.T) {
	inWorld(t, func(w *world, n1, _, _ *node) {
		var all []registry.InstanceKey
		for i := range 150 {
			all = append(all, w.registerIn(fmt.Sprintf("s%d", i), fmt.Sprintf("10.1.%d.1", i)))
		}
		time.Sleep(40 * time.Second)
		for _, key := range all {
			if got := w.health(key); got != "down" {
				t.Fatalf("%s is %s", key, got)
			}
		}
		want := []report.StormGroup{{By: "cluster", Leases: 150}}
		if s := n1.monitor.Status(); s.StormHeld != 150 || !slices.Equal(s.StormGroups, want) {
			t.Errorf("status %+v, want groups %+v", s, want)
		}
	})
}

func TestStorm_NetworksAndNames(t *testing.T) {
	for address, want := range map[string]string{
		"10.1.2.3": "10.1.2.0/24", "::ffff:10.1.2.3": "10.1.2.0/24", "2001:db8:1:2:3::4": "2001:db8:1:2::/64",
		"fe80::1%eth0": "fe80::/64", "[2001:db8::1]": "2001:db8::/64", "db-1.example": "db-1.example",
	} {
		if got := networkOf(address); got != want {
			t.Errorf("%s is in %s, want %s", address, got, want)
		}
	}
}
