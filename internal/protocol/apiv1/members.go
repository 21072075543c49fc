package apiv1

import "time"

// Members lists all members, removed ones included, as the answering node sees them.
type Members struct {
	Items  []Member `json:"items"`
	Quorum Quorum   `json:"quorum"`
}

// Member is a member's replicated record and its present health.
type Member struct {
	ID           string    `json:"id"`
	Address      string    `json:"address" doc:"Where it serves clients; empty when unknown."`
	PeerAddress  string    `json:"peerAddress"`
	State        string    `json:"state" enum:"voter,learner,demoted,removed"`
	Leader       bool      `json:"leader"`
	Voter        bool      `json:"voter" doc:"Whether it votes now; differs from state during a change."`
	Reachable    bool      `json:"reachable"`
	Healthy      bool      `json:"healthy" doc:"It answers, is ready (a learner: but for its vote), knows a leader and lags at most 500 entries."`
	Condition    string    `json:"condition,omitempty" doc:"starting, serving, stale, left_behind or removed; absent if it does not answer."`
	Version      string    `json:"version"`
	FeatureLevel uint32    `json:"featureLevel" doc:"The highest that it agrees to; 0 when unknown."`
	Lag          uint64    `json:"lag" doc:"Log entries that it is behind the answering node."`
	LastContact  time.Time `json:"lastContact,omitzero" required:"false"`
	Since        time.Time `json:"since,omitzero" required:"false" doc:"When it entered its state."`
	Revision     uint64    `json:"revision"`
}

// Quorum counts the voters.
type Quorum struct {
	Voters  int `json:"voters"`
	Healthy int `json:"healthy"`
	Needed  int `json:"needed"`
	CanLose int `json:"canLose" doc:"How many more voters may fail; negative without a healthy majority."`
}

// MemberChange is what a membership change did, or would do.
type MemberChange struct {
	ID     string `json:"id"`
	State  string `json:"state" enum:"voter,learner,demoted,removed,absent" doc:"The state after the change."`
	DryRun bool   `json:"dryRun"`
	Before Quorum `json:"before"`
	After  Quorum `json:"after"`
	Cost   string `json:"cost" doc:"Before and after in words."`
}
