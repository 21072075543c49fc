package fsm

import (
	"bytes"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// forgeGlobals makes a state that no log leads to, with a valid digest.
func (n *node) forgeGlobals(change func(*codec.Globals)) {
	n.state.Sum.Sub(state.HashOf(codec.AppendGlobals(nil, n.state.Globals)))
	change(&n.state.Globals)
	n.state.Sum.Add(state.HashOf(codec.AppendGlobals(nil, n.state.Globals)))
}

func TestLevels_Restores(t *testing.T) {
	fromLevel(t, command.LevelKeptDrains, "an instance whose drain has ended with it does not return", func(n *node) bool {
		n.all(register("orders", "10.0.0.1", 80), drain(80, 0))
		file := save(n.tb, n.FSM)
		n.ok(depart("orders", 80))
		n.restoreLive(file)
		return n.Instance(ordersAt(80)) == nil
	})
	fromLevel(t, command.LevelRestore, "the timeline drops minutes that lie ahead", func(n *node) bool {
		n.ok(register("orders", "10.0.0.1", 80))
		n.time -= 2 * timeline.MinuteMs
		n.forgeGlobals(func(g *codec.Globals) { g.LastTime = n.time })
		n.ok(register("orders", "10.0.0.1", 81))
		return len(n.state.Timeline.Minutes) == 1
	})
}

// Apply reads the snapshot in a backup, so all members must refuse the same ones.
func TestLevels_ASnapshotMayHold(t *testing.T) {
	mayHold := func(level uint32, what string, commands ...command.Command) {
		fromLevel(t, level, what, func(n *node) bool {
			label := n.FeatureLevel()
			n.ok(command.FeatureLevel{Level: level})
			n.all(commands...)
			n.forgeGlobals(func(g *codec.Globals) { g.Level = label })
			_, _, err := state.Read(bytes.NewReader(save(n.tb, n.FSM)))
			return err == nil
		})
	}
	reasoned := writeOf(putConfig("a", "x"))
	reasoned.Reason = "why"
	configQuota := quota("public", 1, 0, 0)
	configQuota.Quota.ConfigBytes = 1 << 20

	mayHold(command.LevelClaims, "the sequence number of a session", publishIn("orders", 1, 80), publishIn("orders", 2))
	mayHold(command.LevelQuotas, "a record of a new kind", quota("public", 1, 0, 0))
	mayHold(command.LevelLiveClients, "a hold on configurations", config.HoldChange{})
	mayHold(command.LevelHeldReads, "a hold on reads", config.HoldChange{})
	mayHold(command.LevelHeldReads, "a mark for generated configurations", writeOf(putConfig(dubboDefinition, "1")))
	mayHold(command.LevelHistory, "the reason for a configuration", reasoned)
	mayHold(command.LevelHistory, "a quota of configurations", configQuota)
	mayHold(command.LevelMinimums, "a minimum of instances", minimum("orders", 1))
}

func TestLevels_OfASnapshotsHeaderAndStateMustAgree(t *testing.T) {
	file := forge(t, codec.SnapshotHeader{Level: 2},
		codec.AppendGlobals(nil, codec.Globals{Level: 1}), codec.AppendSwitches(nil, registry.DefaultSwitches()))
	_, _, err := state.Read(bytes.NewReader(file))
	if err == nil || !strings.Contains(err.Error(), "contradict") {
		t.Errorf("%v, want a contradiction", err)
	}
}
