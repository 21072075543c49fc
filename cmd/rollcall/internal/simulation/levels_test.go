package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	restartingInTurn = "restart in turn"
	levelRaised      = "a held feature level rises"
)

// anyHeldLevel is 0 in two thirds of the calls, and otherwise the lowest level at which a node serves.
func anyHeldLevel(r *rand.Rand) uint32 {
	if r.IntN(3) > 0 {
		return 0
	}
	return command.MinServingLevel
}

// withUpgrades adds the operation that lets a held level rise.
func withUpgrades(others []operation) []operation {
	i := slices.IndexFunc(operations, func(o operation) bool { return o.name == restartingInTurn })
	return slices.Concat(others, operations[i:i+1])
}

// awaitNewestLevel follows the restart of the last node that held the level.
func (d *director) awaitNewestLevel() {
	d.persist(func() (bool, string) {
		for _, n := range d.nodes.members() {
			if n.Node != nil && n.Node.State().FeatureLevel() != fsm.Level {
				return false, fmt.Sprintf("%s stays at feature level %d", n.ID, n.Node.State().FeatureLevel())
			}
		}
		return true, ""
	})
	d.story.count(levelRaised)
}
