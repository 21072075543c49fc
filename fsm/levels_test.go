package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// fromLevel checks both sides of a condition on the feature level: a rule holds on an empty node at its
// level, and does not hold one level below.
func fromLevel(t *testing.T, level uint32, rule string, holds func(*node) bool) {
	t.Helper()
	t.Run(rule, func(t *testing.T) {
		for _, at := range []uint32{level - 1, level} {
			n := newNode(t)
			n.all(command.ClusterInit{ClusterID: "own"}, command.FeatureLevel{Level: at})
			got := holds(n)
			if got != (at == level) {
				t.Errorf("this is %t at feature level %d, but the rule begins at %d", got, at, level)
			}
		}
	})
}

func TestLevels_Commands(t *testing.T) {
	taken := func(c command.Command) func(*node) bool {
		return func(n *node) bool { return n.do(c).Err == nil }
	}
	fromLevel(t, command.LevelOperations, "a service name may have a dollar sign", taken(register("Orders$Iface", "10.0.0.1", 80)))
	fromLevel(t, command.LevelClaims, "an address may have brackets", taken(register("orders", "[::1]", 80)))
	fromLevel(t, command.LevelPublishBatch, "a batch of publishes is taken", taken(batchOf(publishIn("a", 1, 80), publishIn("b", 2, 80))))
	fromLevel(t, command.LevelAttempts, "an attempt is taken", func(n *node) bool {
		return n.do(command.Attempt{ID: 1, Term: n.term, Command: register("orders", "10.0.0.1", 80)}).Err == nil
	})
	fromLevel(t, command.LevelOperations, "a proposer adds its note", func(n *node) bool {
		c := command.Annotate(register("orders", "10.0.0.1", 80), &command.Note{Origin: alice}, n.FeatureLevel())
		return c.CommandKind() == command.KindEnvelope
	})
}

func TestLevels_Services(t *testing.T) {
	fromLevel(t, command.LevelClaims, "the first update of a service is a change even with equal settings", func(n *node) bool {
		return n.all(register("orders", "10.0.0.1", 80), command.ServiceUpdate{Key: key("orders")}).Changed
	})
	fromLevel(t, command.LevelClaims, "the first update of a cluster is a change even with equal settings", func(n *node) bool {
		update := command.ClusterUpdate{Key: key("orders"), Cluster: registry.NewCluster(registry.DefaultCluster)}
		return n.all(register("orders", "10.0.0.1", 80), update).Changed
	})
}

func TestLevels_UnusedNamespaces(t *testing.T) {
	tried := registry.NewServiceKey("tried", "", "orders")
	try := []command.Command{command.ServiceCreate{Key: tried}, command.ServiceDelete{Key: tried}}

	fromLevel(t, command.LevelSessions, "one goes with its last service", func(n *node) bool {
		n.all(try...)
		return !n.state.Reg.Known(tried.Namespace)
	})
	fromLevel(t, command.LevelSessions, "earlier ones go when the level is reached", func(n *node) bool {
		old := newNode(n.tb)
		old.all(try...)
		old.ok(command.FeatureLevel{Level: n.FeatureLevel()})
		return !old.state.Reg.Known(tried.Namespace)
	})
	t.Run("that of a backup outlasts a later rise", func(t *testing.T) {
		old := newNode(t)
		old.all(try...)
		n := newNode(t)
		n.ok(command.FeatureLevel{Level: command.LevelRestore})
		n.all(restoreSteps("r", save(t, old.FSM), false)...)
		n.ok(command.FeatureLevel{Level: command.LevelRestore + 1})
		if !n.state.Reg.Known(tried.Namespace) {
			t.Error("the namespace is gone")
		}
	})
}

func TestLevels_Outbox(t *testing.T) {
	fromLevel(t, command.LevelOutages, "an event that is passed without a delivery counts as skipped", func(n *node) bool {
		n.all(subscribeAll, register("orders", "10.0.0.1", 80), depart("orders", 80))
		n.ok(outbox.Advance{Name: "all", Progress: outbox.Progress{Position: backlog(n.FSM, "all").Events[0].Seq}})
		return backlog(n.FSM, "all").Skipped == 1
	})
	fromLevel(t, command.LevelOutages, "the deletion of a service dismisses its outage", func(n *node) bool {
		n.all(subscribeAll, register("orders", "10.0.0.1", 80), depart("orders", 80), command.ServiceDelete{Key: key("orders")})
		return n.state.Outbox.Outages()[0].Cause == outbox.Dismissed
	})
	fromLevel(t, command.LevelFallbacks, "an entry that deletes a namespace is still judged as a whole", func(n *node) bool {
		n.Apply(n.entry(register("orders", "10.0.0.1", 80), command.NamespaceDelete{ID: "dev"}, depart("orders", 80)))
		return !n.state.Outbox.IsDown(key("orders"))
	})
}

func TestLevels_Claims(t *testing.T) {
	byHeartbeats := command.Register{Service: key("orders"), Spec: publish("c1", 80).Specs[0]}
	disable := command.Patch{Key: challengedKey, Enabled: new(false)}

	fromLevel(t, command.LevelMirrors, "a mirrored instance does not wait behind its client", func(n *node) bool {
		copied := byHeartbeats
		copied.Spec.Metadata = registry.Metadata{{Key: registry.KeyMirror, Value: "nacos"}}
		n.all(copied, publish("c1", 80))
		return len(n.state.Covered[challengedKey]) == 0
	})
	fromLevel(t, command.LevelClaims, "a waiting claim of heartbeats needs renewal", func(n *node) bool {
		n.all(byHeartbeats, publish("c1", 80))
		return n.HeartbeatRenewalDue(challengedKey, n.time+20*second)
	})
	fromLevel(t, command.LevelClaims, "a connected client succeeds silent heartbeats", func(n *node) bool {
		n.all(publish("c1", 80), byHeartbeats)
		in := n.Instance(challengedKey)
		n.ok(command.HealthBatch{Term: n.term, Items: []command.HealthItem{{Lease: in.Lease, Grant: in.Grant}}})
		return n.Instance(challengedKey).Healthy
	})
	fromLevel(t, command.LevelClaims, "a patch under a session counts as the memory of an edit", func(n *node) bool {
		n.ok(claimOf("c1", "orders", "10.0.0.1"))
		in := n.Service(key("orders")).Instances()[0]
		return n.state.Demand(command.Patch{Key: in.In(key("orders")), Metadata: &in.Metadata}).Adds.Bytes > 0
	})
	fromLevel(t, command.LevelEndedClaims, "a deregistration merged with the next registration ends the edit", func(n *node) bool {
		merged := publish("new", 80)
		merged.Withdrawn = withdrawalBy("new").Withdrawn
		n.all(publish("old", 80), disable, merged)
		return n.Instance(challengedKey).Enabled
	})
	fromLevel(t, command.LevelLastingEdits, "a patch sets the health beside an edit that no session claims", func(n *node) bool {
		n.all(publish("c1", 80), disable, byHeartbeats)
		n.closeSession("c1")
		n.ok(command.Patch{Key: challengedKey, Healthy: new(false)})
		return !n.Instance(challengedKey).Registered().Healthy
	})
	fromLevel(t, command.LevelLastingEdits, "a disabled registration ends an edit that enables", func(n *node) bool {
		disabled := publish("c1", 80)
		disabled.Specs[0].Enabled = false
		n.all(disabled, command.Patch{Key: challengedKey, Enabled: new(true)})
		n.ok(command.Register{Service: disabled.Service, Spec: disabled.Specs[0]})
		return !n.Instance(challengedKey).Enabled
	})
}

func TestLevels_Probes(t *testing.T) {
	db := database(false, 80)
	at := db.Spec.In(db.Service)
	stopProbes := command.ClusterUpdate{Key: db.Service, Cluster: registry.NewCluster(registry.DefaultCluster)}
	stopProbes.Cluster.Checker = registry.Checker{Type: registry.CheckNone}
	failedProbe := func(n *node) command.Command {
		return command.ProbeBatch{Term: n.term, Items: []command.ProbeItem{{Key: at, Generation: n.Instance(at).Generation}}}
	}

	fromLevel(t, command.LevelLastingEdits, "a verdict after the end of probing is dropped", func(n *node) bool {
		n.all(db, stopProbes)
		n.ok(failedProbe(n))
		return n.Instance(at).Healthy
	})
	fromLevel(t, command.LevelLastingEdits, "the end of probing undoes the last verdict", func(n *node) bool {
		n.ok(db)
		n.all(failedProbe(n), stopProbes)
		return n.Instance(at).Healthy
	})
}
