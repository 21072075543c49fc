package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/rollcall-io/rollcall/fsm"
)

const (
	restartingInTurn = "restart in turn"
	levelRaised      = "a held feature level rises"
)

// anyHeldLevel is 0 in two thirds of the calls, and otherwise a level from least on that is not the newest.
func anyHeldLevel(r *rand.Rand, least uint32) uint32 {
	level := least + r.Uint32N(3*(fsm.Level-least))
	if level >= fsm.Level {
		return 0
	}
	return level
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
