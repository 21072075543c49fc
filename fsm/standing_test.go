package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func drainOf(terms ...string) standing.Change {
	return standing.Change{Rule: standing.Rule{Selector: standing.Selector{Terms: terms}, Reason: "work", Author: "ann"}}
}

func endOf(c standing.Change) standing.Change {
	c.End = true
	return c
}

func zone(name string) registry.Metadata { return registry.Metadata{{Key: "zone", Value: name}} }

func inZone(service, ip, name string) command.Register {
	return changed(register(service, ip, 80), func(s *registry.Spec) { s.Metadata = zone(name) })
}

// richStanding is richAttempts with standing drains.
func richStanding(t testing.TB) *node {
	n, narrow := richAttempts(t), drainOf("metadata.zone!=a", "network=10.0.0.1")
	narrow.Service, narrow.Until = "left", 1<<41
	n.time -= second // so that the marks of richRestore have not expired
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelStandingDrains}, narrow, drainOf("cluster=east")))
	return n
}

func genStandingDrain(t *rapid.T, s *script) command.Command {
	c := drainOf(rapid.SampledFrom([]string{"all", "all", "cluster!=c1", "network=10.0.0.1", "metadata.a!=1", "wrong"}).Draw(t, "term"))
	c.Service = rapid.SampledFrom([]string{"", "", "G@@a"}).Draw(t, "service")
	c.Until, c.End = rapid.SampledFrom([]int64{0, s.time}).Draw(t, "until"), rapid.Bool().Draw(t, "end")
	return c
}

// wantServed checks what consumers get, also from a node that has started from a snapshot.
func (n *node) wantServed(service string, want ...string) {
	n.tb.Helper()
	loaded := newFSM(n.tb, Options{})
	load(n.tb, loaded, save(n.tb, n.FSM))
	for _, f := range []*FSM{n.FSM, loaded} {
		var got []string
		for _, h := range registry.SelectV2(f.Service(key(service)), registry.Query{}).Hosts {
			got = append(got, h.IP)
		}
		if !slices.Equal(got, want) {
			n.tb.Errorf("%s serves %v, want %v; from a snapshot: %t", service, got, want, f == loaded)
		}
	}
}

func TestStandingDrain_HoldsPresentAndFutureInstances(t *testing.T) {
	n, rule := clusterNamed(t, "own"), drainOf("metadata.zone=a")
	one, two := spec("10.0.0.1", 80).In(key("pay")), spec("10.0.0.2", 80).In(key("pay"))
	n.all(inZone("pay", one.IP, "a"), inZone("pay", two.IP, "b"), inZone("tax", two.IP, "b"))
	pay, tax := n.Service(key("pay")), n.Service(key("tax"))
	index := n.ok(rule).Index
	if now := n.Service(key("pay")); now.Stamp <= pay.Stamp || now.Revision != index || n.Service(key("tax")) != tax || n.ok(rule).Changed {
		t.Errorf("pay is %+v; or tax or a repetition has changed", now)
	}
	for _, c := range []command.Command{
		leave("pay", one.IP), inZone("pay", one.IP, "a"), inZone("pay", "10.0.0.3", "a"),
		command.OverrideSet{Override: registry.Override{Key: one, Enabled: new(true)}}, command.OverrideClear{Key: one},
		command.Patch{Key: one, Enabled: new(true), Weight: new(2.0), Lasting: true},
	} {
		n.ok(c)
		n.wantServed("pay", two.IP)
	}
	n.ok(command.OverrideSet{Override: registry.Override{Key: two, Metadata: zone("a")}})
	n.wantServed("pay")
	n.ok(command.Patch{Key: one, Metadata: new(zone("b")), Lasting: true})
	n.wantServed("pay", one.IP)
	n.all(drainOf("network=10.0.0.3"), endOf(rule))
	n.wantServed("pay", one.IP, two.IP)
}

func TestStandingDrain_AStoppedZoneDoesNotReachTheProtectThreshold(t *testing.T) {
	n, dead := clusterNamed(t, "own"), func(s *registry.Spec) { s.Healthy = false }
	n.all(command.ServiceCreate{Key: key("pay"), Spec: registry.ServiceSpec{ProtectThreshold: 0.4}}, drainOf("metadata.zone=a"),
		changed(inZone("pay", "10.0.0.1", "a"), dead), changed(inZone("pay", "10.0.0.2", "b"), dead), inZone("pay", "10.0.0.3", "b"),
		changed(inZone("pay", "10.0.0.4", "a"), func(s *registry.Spec) { s.Healthy, s.Enabled = false, false }))
	if list := registry.Select(n.Service(key("pay")), registry.Query{HealthyOnly: true}); list.Protected || len(list.Hosts) != 1 {
		t.Errorf("%+v", list)
	}
}

func TestStandingDrain_KeepsToItsScope(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(register("pay", "10.0.0.1", 80), register("tax", "10.0.0.1", 80))
	for _, scope := range []standing.Selector{{Namespace: "dev"}, {Namespace: "test"}, {Group: "other"}, {Service: "other@@pay"}, {Service: "tax"}} {
		scope.Terms = []string{standing.All}
		n.ok(standing.Change{Rule: standing.Rule{Selector: scope}})
	}
	n.ok(register("pay", "10.0.0.2", 80))
	n.wantServed("pay", "10.0.0.1", "10.0.0.2")
	n.wantServed("tax")
	n.refused(command.NamespaceDelete{ID: "dev"}, registry.ErrNamespaceNotEmpty)
}

func TestStandingDrain_MakesOneEventAndExpires(t *testing.T) {
	n, rule := clusterNamed(t, "own"), drainOf("all")
	n.all(subscribeAll, register("pay", "10.0.0.1", 80), register("pay", "10.0.0.2", 80))
	rule.Until = n.time + 100*second
	n.wantAnnounced("instance.drained work; service.down pay disabled", register("new", "10.0.0.1", 80), rule)
	n.wantServed("new")
	rule.Until++
	n.wantAnnounced("", rule, command.OverrideExpire{Term: n.term, Now: rule.Until - 1})
	if n.Inspector().OverrideDue(rule.Until-1) || !n.Inspector().OverrideDue(rule.Until) {
		t.Error("it is due at another time")
	}
	n.wantAnnounced("instance.undrained expired; service.up pay", command.OverrideExpire{Term: n.term, Now: rule.Until})
	n.wantServed("pay", "10.0.0.1", "10.0.0.2")
	events := n.Inspector().Events(timeline.Query{Namespace: "public", Grouped: key("pay").Grouped})
	if got := events[0].Summary(); len(events) != 4 || got != "standing drain ended at its time limit: all (work)" {
		t.Errorf("%d events, the last: %s", len(events), got)
	}
}

func TestStandingDrain_IsRefusedBelowItsLevelAndBeyondItsLimit(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelStandingDrains - 1})
	n.refused(drainOf("all"), registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelStandingDrains})
	n.refused(drainOf(), registry.ErrInvalid)
	for i := range standing.MaxInNamespace {
		n.ok(drainOf(fmt.Sprint("cluster=c", i)))
	}
	if err := n.refused(drainOf("all"), registry.ErrInvalid); !strings.Contains(err.Error(), "32 standing drains") {
		t.Error(err)
	}
	longer := drainOf("cluster=c0")
	longer.Until = 1 << 41
	n.all(longer, endOf(drainOf("all")), endOf(longer), drainOf("all"))
}

func TestStandingDrain_InARestore(t *testing.T) {
	const saved, live, expired = "127.0.0.1", "127.0.0.2", "127.0.0.3"
	for _, c := range []struct {
		cluster string
		exact   bool
		served  []string
	}{
		{"own", false, []string{saved, expired}},
		{lineage.Of("own").Next("0123456789ab"), false, []string{saved, expired}},
		{"other", false, []string{expired}},
		{"own", true, []string{live, expired}},
	} {
		source, n, timed := clusterNamed(t, "own"), clusterNamed(t, c.cluster), drainOf("network="+expired)
		for _, ip := range []string{saved, live, expired} {
			source.all(register("pay", ip, 80), changed(register("db", ip, 80), persistent))
			n.ok(register("pay", ip, 80))
		}
		timed.Until = 1
		source.all(register("stopped", saved, 80), drainOf("network="+saved), timed)
		n.ok(drainOf("network=" + live))
		if file := save(t, source.FSM); c.exact {
			n.all(restoreSteps("r", file, false)...)
		} else {
			n.restoreLive(file)
		}
		n.wantServed("pay", c.served...)
		n.wantServed("db", c.served...)
		n.wantServed("stopped")
	}
}
