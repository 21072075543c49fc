package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func richHeldReads(t testing.TB) *node {
	n := richHostDrains(t)
	n.time -= second
	slow := slowProvider("40000")
	slow.Service = key("slow")
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelHeldReads}, slow))
	return n
}

// protectedAndUnused has the values of the globals that only a cluster without configurations can have.
func protectedAndUnused(t testing.TB) *node {
	n := newNode(t)
	n.all(command.ClusterInit{ClusterID: "own"}, command.FeatureLevel{Level: command.LevelHeldReads})
	n.all(writeOf(putConfig(dubboDefinition, "1")), config.HoldChange{})
	return n
}
