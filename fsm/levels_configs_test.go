package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestLevels_Configurations(t *testing.T) {
	fromLevel(t, command.LevelConfigs, "readers get configurations", func(n *node) bool { return n.Configs() != nil })
	fromLevel(t, command.LevelLiveClients, "readers learn that none was ever stored", func(n *node) bool { return n.Configs().Unused })
	fromLevel(t, command.LevelLiveClients, "a restore releases the hold", func(n *node) bool {
		n.ok(writeOf(putConfig("a", "x")))
		n.all(restoreSteps("r", save(n.tb, n.FSM), false)...)
		return n.Configs().Hold == config.HoldReleased
	})
	fromLevel(t, command.LevelHeldReads, "the hold covers reads", func(n *node) bool {
		n.ok(config.HoldChange{})
		return n.Configs().Hold == config.HoldReads
	})
	fromLevel(t, command.LevelHeldReads, "a generated key leaves the cluster unused", func(n *node) bool {
		n.all(writeOf(putConfig(dubboDefinition, "1")), writeOf(putConfig(dubboDefinition, "2"), deleteConfig("absent")))
		return n.Configs().Unused
	})
}

const dubboDefinition = "com.example.Greeter:::provider:greeter"

func TestLevels_AnUpgradeChangesNeitherTheHoldNorWhatCountsAsUsed(t *testing.T) {
	n := newNode(t)
	n.all(command.ClusterInit{ClusterID: "own"}, command.FeatureLevel{Level: command.LevelHeldReads - 1})
	n.all(config.HoldChange{}, writeOf(putConfig(dubboDefinition, "1")))
	n.all(command.FeatureLevel{Level: command.LevelHeldReads}, config.HoldChange{}, writeOf(putConfig(dubboDefinition, "2")))
	if v := n.Configs(); v.Hold != config.HoldSet || v.Unused {
		t.Errorf("hold %d, unused %t", v.Hold, v.Unused)
	}
}

func TestUnused_FollowsARestore(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(writeOf(putConfig(dubboDefinition, "1")), config.HoldChange{})
	n.restoreLive(save(t, n.FSM))
	if v := n.Configs(); v.Hold != config.HoldReads || !v.Unused {
		t.Errorf("after a backup of generated keys: hold %d, unused %t", v.Hold, v.Unused)
	}
	lost := clusterNamed(t, "lost")
	lost.ok(writeOf(putConfig("db", "1")))
	n.restoreLive(save(t, lost.FSM))
	if v := n.Configs(); v.Hold != config.HoldReleased || v.Unused {
		t.Errorf("after a backup with a configuration: hold %d, unused %t", v.Hold, v.Unused)
	}
}

func TestUnused_EndsForGoodWithAKeyThatIsNotGenerated(t *testing.T) {
	n := clusterNamed(t, "own")
	purge := deleteConfig("db")
	purge.Action = config.Purge
	n.all(writeOf(putConfig(dubboDefinition, "1"), putConfig("db", "1")), writeOf(purge), writeOf(putConfig(dubboDefinition, "2")))
	if n.Configs().Unused {
		t.Error("the cluster counts as unused again")
	}
}

func TestLevels_EqualTextsOfConfigurations(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	const size = 512 << 10
	text := strings.Repeat("x", size)
	put := writeOf(putConfig("a", text))

	fromLevel(t, command.LevelHistory, "they count once in the state", func(n *node) bool {
		n.all(put, put)
		return n.Meter().Summary().Bytes < 2*size
	})
	fromLevel(t, command.LevelHistory, "they count once in a write", func(n *node) bool {
		n.ok(put)
		return n.state.Demand(put).Other < size
	})
	fromLevel(t, command.LevelHistory, "a text of equal size needs no room", func(n *node) bool {
		n.ok(put)
		return len(n.state.Demand(writeOf(putConfig("a", strings.ToUpper(text)))).ConfigNeeds) == 0
	})
	fromLevel(t, command.LevelHistory, "they count once among deleted keys", func(n *node) bool {
		const copies = 4
		for i := range config.MaxDeletedBytes/(copies*size) + 1 {
			for range copies {
				n.ok(writeOf(putConfig(fmt.Sprint(i), text)))
			}
			n.ok(writeOf(deleteConfig(fmt.Sprint(i))))
		}
		n.ok(command.NoOp{})
		for c := range n.Configs().Stored() {
			if c.Key == configKey("0") {
				return true
			}
		}
		return false
	})
}
