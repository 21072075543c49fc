package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry/command"
)

func TestLevels_Configurations(t *testing.T) {
	fromLevel(t, command.LevelConfigs, "readers get configurations", func(n *node) bool { return n.Configs() != nil })
	fromLevel(t, command.LevelLiveClients, "readers learn that none was ever stored", func(n *node) bool { return n.Configs().Unused })
	fromLevel(t, command.LevelLiveClients, "a restore releases the hold", func(n *node) bool {
		n.ok(writeOf(putConfig("a", "x")))
		n.all(restoreSteps("r", save(n.tb, n.FSM), false)...)
		return n.Configs().Hold == config.HoldReleased
	})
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
