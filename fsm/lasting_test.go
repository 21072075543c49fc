package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func database(overGRPC bool, port uint16) command.Register {
	c := register("db", "127.0.0.9", port)
	c.Spec.Ephemeral, c.OverGRPC = false, overGRPC
	return c
}

// richDrains is richBatches with the fields of command.LevelLastingEdits.
func richDrains(t testing.TB) *node {
	n := richBatches(t)
	n.time -= second // so that the marks of richRestore have not expired
	db := database(true, 1)
	db.Spec.Healthy = false
	at := db.Spec.In(db.Service)
	entry := n.entry(command.FeatureLevel{Level: command.LevelLastingEdits}, db, command.Patch{Key: at, Weight: new(2.0)},
		command.OverrideSet{Override: registry.Override{
			Key: at, Weight: new(3.0), Enabled: new(false), Reason: "reboot", Drain: &registry.Drain{Host: true, Reason: "canary", Author: "alice", Until: 1 << 40},
		}})
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	return n
}

func TestLastingEdits_NeedTheirLevel(t *testing.T) {
	n, db := newNode(t), database(true, 1)
	at := db.Spec.In(db.Service)
	drain := command.Patch{Key: at, Enabled: new(false)}
	n.all(command.FeatureLevel{Level: command.LevelLastingEdits - 1}, db, drain, db)
	if !n.Instance(at).Enabled {
		t.Error("below the level an update must change the claim")
	}
	n.refused(command.Patch{Key: at, Enabled: new(false), Lasting: true}, registry.ErrUnsupported)
	n.refused(command.MetadataBatch{Service: db.Service, Lasting: true}, registry.ErrUnsupported)
	n.all(command.FeatureLevel{Level: command.LevelLastingEdits}, db, drain, database(true, 1))
	if n.Instance(at).Enabled {
		t.Error("a repeated registration has undone the drain")
	}
}

func TestProbeBatch_ComesTooLateOnceProbesAreOff(t *testing.T) {
	n, db := newNode(t), database(false, 1)
	at, off := db.Spec.In(db.Service), registry.NewCluster(registry.DefaultCluster)
	off.Checker.Type = registry.CheckNone
	n.all(command.FeatureLevel{Level: command.LevelLastingEdits}, db, command.ClusterUpdate{Key: db.Service, Cluster: off})
	if r := n.ok(command.ProbeBatch{Term: n.term, Items: []command.ProbeItem{{Key: at, Generation: n.Instance(at).Generation}}}); r.Skipped != 1 || !n.Instance(at).Healthy {
		t.Errorf("%+v", r)
	}
}

func TestEndProbes_IgnoresARequestThatRepeatedAProbesVerdict(t *testing.T) {
	n, db := clusterNamed(t, "own"), database(false, 1)
	at, off := db.Spec.In(db.Service), registry.NewCluster(registry.DefaultCluster)
	off.Checker.Type = registry.CheckNone
	n.ok(db)
	n.ok(command.ProbeBatch{Term: n.term, Items: []command.ProbeItem{{Key: at, Generation: n.Instance(at).Generation}}})
	db.Spec.Healthy, db.Spec.Weight = false, 2
	if n.all(db, command.ClusterUpdate{Key: db.Service, Cluster: off}); !n.Instance(at).Healthy {
		t.Error("it stays unhealthy")
	}
}

func TestKeepLive_GivesAPersistentInstanceTheBackupsEdit(t *testing.T) {
	n, db := clusterNamed(t, "own"), database(true, 1)
	at := db.Spec.In(db.Service)
	n.all(db, command.Patch{Key: at, Weight: new(2.0)})
	file := save(t, n.FSM)
	n.ok(command.Patch{Key: at, Weight: new(3.0)})
	if n.restoreLive(file); n.Instance(at).Weight != 2 {
		t.Errorf("restored as %+v", n.Instance(at).Spec)
	}
}
