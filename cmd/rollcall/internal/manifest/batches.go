package manifest

import (
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// fewestBatched is the length from which a stage goes in batches. A shorter one keeps the order of the file.
const fewestBatched = 32

// stage is the same for changes that can share a batch. It is zero for one that must go alone.
type stage struct {
	kind    string
	removes bool
}

func stageOf(c change) stage {
	switch c.Kind {
	case "service", "cluster": // they alternate
		return stage{"service", c.Action == remove}
	case "instance", "override", "minimum":
		return stage{c.Kind, c.Action == remove}
	}
	return stage{}
}

// rounds arranges the positions of changes in groups that must follow each other. Those in one group are independent.
func rounds(changes []change) (all [][]int) {
	for from, to := 0, 0; from < len(changes); from = to {
		present := stageOf(changes[from])
		for to < len(changes) && stageOf(changes[to]) == present {
			to++
		}
		if present != (stage{}) && to-from >= fewestBatched {
			all = append(all, roundsOfStage(changes, from, to)...)
			continue
		}
		for i := from; i < to; i++ {
			all = append(all, []int{i})
		}
	}
	return all
}

// roundsOfStage keeps the order for which the plan was judged: that of the changes to one service, and to its namesakes, from which it may
// borrow. Only the new instances of one cluster can come in any order.
func roundsOfStage(changes []change, from, to int) (all [][]int) {
	type place struct {
		round int
		// grows is the cluster that gets a new instance, or zero.
		grows apiv1.InstanceKey
	}
	last := map[string]place{}
	for i := from; i < to; i++ {
		key := keyIn(changes[i].request.Query)
		var next place
		if changes[i].Kind == "instance" && changes[i].Action == create {
			next.grows = apiv1.InstanceKey{ServiceKey: key.ServiceKey, Cluster: key.Cluster}
		}
		if previous, found := last[key.Service]; found {
			next.round = previous.round
			sameCluster := next.grows.Service != "" && next.grows == previous.grows
			if !sameCluster {
				next.round++
			}
		}
		last[key.Service] = next
		if next.round == len(all) {
			all = append(all, nil)
		}
		all[next.round] = append(all[next.round], i)
	}
	return all
}
