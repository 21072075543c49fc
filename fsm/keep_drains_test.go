package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// drainCase is one way to take the instance at drainedKey out of its list and to put it back.
type drainCase struct{ setUp, drain, end command.Command }

var drainedKey = spec("127.0.0.9", 80).In(key("db"))

func drainCases() map[string]drainCase {
	plain := command.OverrideSet{Override: registry.Override{Key: drainedKey, Enabled: new(false)}}
	host := command.OverrideSet{Override: registry.Override{Key: drainedKey, Enabled: new(false), Until: 1 << 40, Drain: &registry.Drain{Host: true}}}
	canary := command.OverrideSet{Override: registry.Override{Key: drainedKey, Weight: new(2.0)}}
	hook := func(enabled bool) command.Command { return command.Patch{Key: drainedKey, Enabled: &enabled} }
	return map[string]drainCase{
		"absent":               {command.NoOp{}, plain, command.OverrideClear{Key: drainedKey}},
		"absent, deregistered": {command.NoOp{}, plain, command.Deregister{Key: drainedKey}},
		"absent, host, timed":  {canary, host, canary},
		"persistent":           {database(false, 80), plain, command.OverrideClear{Key: drainedKey}},
		"persistent, hook":     {database(true, 80), hook(false), hook(true)},
	}
}

// wantDrained lets an absent instance return, and checks what consumers see.
func (n *node) wantDrained(what string, want bool) {
	n.tb.Helper()
	if n.Instance(drainedKey) == nil {
		n.ok(claimOf("back", "db", drainedKey.IP))
	}
	if got := !n.Instance(drainedKey).Enabled; got != want {
		n.tb.Errorf("%s: whether the instance is drained is %t", what, got)
	}
}

func TestKeepLive_NeitherEndsADrainNorBringsOneBack(t *testing.T) {
	for name, c := range drainCases() {
		for _, how := range []struct {
			name, cluster       string
			level               uint32
			exact, newer, ended bool // the latter two: drained afterwards
		}{
			{name: "own", cluster: "own", level: Level, newer: true},
			{name: "recovered", cluster: lineage.Of("own").Next("0123456789ab"), level: Level, newer: true},
			{name: "another cluster", cluster: "other", level: Level, newer: true, ended: true},
			{name: "exact", cluster: "own", level: Level, exact: true, ended: true},
			{name: "below the level", cluster: "own", level: command.LevelKeptDrains - 1, ended: true},
		} {
			after := func(id string, steps ...command.Command) *node {
				n := newNode(t)
				n.all(command.ClusterInit{ClusterID: id}, command.FeatureLevel{Level: how.level}, c.setUp)
				n.all(steps...)
				return n
			}
			restore := func(n, source *node) *node {
				if file := save(t, source.FSM); how.exact {
					n.all(restoreSteps("r", file, false)...)
				} else {
					n.restoreLive(file)
				}
				return n
			}
			restore(after(how.cluster, c.drain), after("own")).wantDrained(name+", newer, "+how.name, how.newer)
			restore(after(how.cluster, c.drain, c.end), after("own", c.drain)).wantDrained(name+", ended, "+how.name, how.ended)
		}
	}
}

func TestKeepLive_ANewClusterGetsTheBackupsDrains(t *testing.T) {
	for name, c := range drainCases() {
		lost, n := clusterNamed(t, "lost"), clusterNamed(t, "new")
		lost.all(c.setUp, c.drain)
		n.restoreLive(save(t, lost.FSM))
		n.wantDrained(name, true)
	}
}

func TestKeepLive_ADrainOutlastsTheRemovalOfItsInstanceAndTheUndo(t *testing.T) {
	for name, c := range drainCases() {
		n := clusterNamed(t, "own")
		empty := save(t, n.FSM)
		n.all(c.setUp, c.drain)
		undo := save(t, n.FSM)
		n.restoreLive(empty)
		n.restoreLive(undo)
		n.wantDrained(name, true)
	}
}

func TestKeepLive_AHooksEndedEditStaysEnded(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(claimOf("c", "db", drainedKey.IP), command.Patch{Key: drainedKey, Enabled: new(false)})
	n.closeSession("c")
	file := save(t, n.FSM)
	n.ok(command.Deregister{Key: drainedKey})
	n.restoreLive(file)
	n.wantDrained("retained in the backup", false)
}

func TestKeepLive_RestoresOtherOverridesOfAbsentInstances(t *testing.T) {
	n := clusterNamed(t, "own")
	n.ok(command.OverrideSet{Override: registry.Override{Key: drainedKey, Weight: new(2.0)}})
	file := save(t, n.FSM)
	n.ok(command.OverrideClear{Key: drainedKey})
	if n.restoreLive(file); n.Inspector().Override(drainedKey) == nil {
		t.Error("the weight was not restored")
	}
}

func TestKeepLive_RevivesNoInstanceWithoutItsDrain(t *testing.T) {
	for _, drain := range []command.Command{drainCases()["absent"].drain, command.Patch{Key: drainedKey, Enabled: new(false)}} {
		n, other := clusterNamed(t, "own"), clusterNamed(t, "other")
		n.all(claimOf("c", "db", drainedKey.IP), register("db", drainedKey.IP, 80), drain) // the claim makes a patch an edit
		n.closeSession("c")
		file := save(t, n.FSM)
		n.ok(command.Deregister{Key: drainedKey})
		if n.restoreLive(file); n.Instance(drainedKey) != nil {
			t.Errorf("%T: the instance is back, enabled: %t", drain, n.Instance(drainedKey).Enabled)
		}
		n.wantDrained("a successor", false)
		if other.restoreLive(file); other.Instance(drainedKey) == nil || other.Instance(drainedKey).Enabled {
			t.Errorf("%T: another cluster has %+v", drain, other.Instance(drainedKey))
		}
	}
}
