package apiv1

import "time"

// The states of a Rebalance.
const (
	RebalanceNone    = "none"
	RebalanceRunning = "running"
	RebalanceDone    = "done"
	RebalanceStalled = "stalled"
	RebalanceStopped = "stopped"
)

// Defaults and limits of a RebalancePlan.
const (
	DefaultRebalanceRate      = 50
	MaxRebalanceRate          = 1000
	DefaultRebalanceTolerance = 0.05
)

// RebalancePlan says how gRPC connections are to be spread.
type RebalancePlan struct {
	Rate      int      `json:"rate" doc:"Clients that are asked to move each second, in the whole cluster."`
	Tolerance float64  `json:"tolerance" doc:"The fraction by which a node may differ from an equal share."`
	Force     bool     `json:"force,omitempty" doc:"Close the connections of clients that ignore the request."`
	Nodes     []string `json:"nodes,omitempty" doc:"Ids of the members that share; by default all that take connections."`
}

// Rebalance is one run of a RebalancePlan.
type Rebalance struct {
	ID        string        `json:"id,omitempty"`
	State     string        `json:"state" enum:"none,running,done,stalled,stopped" doc:"stalled: the shares did not improve for 20 s."`
	StartedAt time.Time     `json:"startedAt,omitzero"`
	Plan      RebalancePlan `json:"plan,omitzero"`
	Asked     int           `json:"asked" doc:"How often a client was asked to move, or was disconnected."`
	Nodes     []NodeShare   `json:"nodes" doc:"The members that take part, by id."`
	LeftOut   []string      `json:"leftOut,omitempty" doc:"Members that are down or take no connections."`
}

// NodeShare is the number of gRPC connections of one member, at the start of a Rebalance and at its last look.
type NodeShare struct {
	ID          string `json:"id"`
	Before      int    `json:"before"`
	Connections int    `json:"connections"`
}
