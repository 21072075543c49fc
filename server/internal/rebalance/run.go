package rebalance

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

const (
	// roundPause is the time between two rounds, each of which asks up to the plan's rate.
	roundPause = time.Second
	// settleTime spares new connections. The Java SDK registers again up to 3 s after it has moved.
	settleTime = 5 * time.Second
	// patience is how long a run goes on without an improvement. Clients take the next server of
	// their list, so an excess may pass through several nodes before it reaches the one with room.
	patience = 20 * time.Second
)

// run decides what each round does.
type run struct {
	status apiv1.Rebalance // copies of it share Nodes, which is therefore replaced and never changed
	reduce *report.Shed    // set for a run that empties one node

	// floor is the share at the start. No node sheds below it, or clients that leave for a node outside
	// the run would lower the share, and more would follow them.
	floor    int
	least    int // the smallest excess so far
	improved time.Time
}

func newRun(node string, plan apiv1.RebalancePlan, loads map[string]report.Load) *run {
	now := time.Now()
	r := &run{least: math.MaxInt, improved: now, status: apiv1.Rebalance{
		ID: fmt.Sprintf("%s-%d", node, now.UnixMicro()), State: apiv1.RebalanceRunning, StartedAt: now, Plan: plan,
		Nodes: []apiv1.NodeShare{},
	}}
	for _, id := range slices.Sorted(maps.Keys(loads)) {
		count := loads[id].Connections
		r.status.Nodes = append(r.status.Nodes, apiv1.NodeShare{ID: id, Before: count, Connections: count})
		r.floor += count
	}
	r.floor /= max(len(loads), 1)
	return r
}

func (r *run) running() bool { return r.status.State == apiv1.RebalanceRunning }

// step takes in the present loads, and ends the run or returns the orders of the next round by node.
func (r *run) step(loads map[string]report.Load) map[string]report.Shed {
	if !r.running() {
		return nil
	}
	var orders map[string]report.Shed
	if complete, leaving := r.observe(loads); complete {
		if leaving == 0 && r.reached() {
			r.status.State = apiv1.RebalanceDone
			return nil
		}
		orders = r.orders()
	}
	if time.Since(r.improved) > patience {
		r.status.State = apiv1.RebalanceStalled
		return nil
	}
	return orders
}

// observe notes the loads. While a node of the run is away nobody moves: its clients crowd the others anyway.
func (r *run) observe(loads map[string]report.Load) (complete bool, leaving int) {
	nodes := slices.Clone(r.status.Nodes)
	for i, n := range nodes {
		load, found := loads[n.ID]
		if !found || !load.Accepting {
			return false, 0
		}
		nodes[i].Connections = load.Connections
		leaving += load.Leaving
	}
	r.status.Nodes = nodes
	return true, leaving
}

func (r *run) total() (sum int) {
	for _, n := range r.status.Nodes {
		sum += n.Connections
	}
	return sum
}

func (r *run) reached() bool {
	if r.reduce != nil {
		return r.total() <= r.reduce.Keep
	}
	share := float64(r.total()) / float64(len(r.status.Nodes))
	return !slices.ContainsFunc(r.status.Nodes, func(n apiv1.NodeShare) bool {
		off := math.Abs(float64(n.Connections) - share)
		return off >= 1 && off > share*r.status.Plan.Tolerance
	})
}

// orders gives each node its share, and divides the rate by how far the nodes are above theirs.
func (r *run) orders() map[string]report.Shed {
	nodes, total := slices.Clone(r.status.Nodes), r.total()
	slices.SortStableFunc(nodes, func(a, b apiv1.NodeShare) int { return cmp.Compare(b.Connections, a.Connections) })
	orders, excess := map[string]report.Shed{}, 0
	for rank, n := range nodes {
		// The fullest nodes keep the remainder of the division.
		share := (total + len(nodes) - 1 - rank) / len(nodes)
		order := report.Shed{Keep: max(share, r.floor), MinAge: settleTime, Force: r.status.Plan.Force}
		if r.reduce != nil {
			order = *r.reduce
			order.MinAge = max(settleTime, time.Since(r.status.StartedAt)) // a client that comes back stays
		}
		orders[n.ID] = order
		excess += max(0, n.Connections-order.Keep)
	}
	if excess < r.least {
		r.least, r.improved = excess, time.Now()
	}
	left := r.status.Plan.Rate
	for _, n := range nodes {
		order := orders[n.ID]
		if own := n.Connections - order.Keep; own > 0 {
			order.Limit = min(left, (r.status.Plan.Rate*own+excess-1)/excess)
			orders[n.ID], left = order, left-order.Limit
		}
	}
	return orders
}
