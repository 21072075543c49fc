package apiv1

// Cluster is the overview. Its totals cover the services that the caller may read.
type Cluster struct {
	ID                string `json:"id"`
	Leader            string `json:"leader" doc:"Empty when none is known."`
	Term              uint64 `json:"term"`
	Services          int    `json:"services"`
	UnhealthyServices int    `json:"unhealthyServices" doc:"Services with an unhealthy instance."`
	Counts
	Overrides   int      `json:"overrides"`
	Nodes       []Status `json:"nodes" doc:"What each member says of itself, by id."`
	Unreachable []string `json:"unreachable" doc:"Ids of the members that did not answer."`
	Leases      Leases   `json:"leases" doc:"From the leader; leading is false when it did not answer."`
	Activity    []Minute `json:"activity" doc:"Events per minute in the last hour, oldest first."`
	Partial     bool     `json:"partial,omitempty" doc:"The caller may not read all services. Totals, leases and activity cover those that it may read."`
}

// Switch is a replicated setting.
type Switch struct {
	Name        string `json:"name"`
	Type        string `json:"type" enum:"boolean,integer"`
	Value       string `json:"value"`
	Default     string `json:"default"`
	Description string `json:"description"`
	Tag         uint64 `json:"tag,omitempty" doc:"For If-Match."`
}

// SwitchValue is the body that sets a switch.
type SwitchValue struct {
	Value string `json:"value"`
}

// Status is one node as it sees itself and the others.
type Status struct {
	ID        string         `json:"id"`
	ClusterID string         `json:"clusterId"`
	Version   string         `json:"version"`
	Ready     bool           `json:"ready"`
	NotReady  string         `json:"notReady,omitempty"`
	Condition string         `json:"condition,omitempty" doc:"starting, serving, stale, left_behind or removed."`
	State     string         `json:"state"`
	Leader    string         `json:"leader"`
	Term      uint64         `json:"term"`
	Applied   uint64         `json:"applied"`
	Snapshot  uint64         `json:"snapshot"`
	LagMs     int64          `json:"lagMs"`
	FreeDisk  uint64         `json:"freeDiskBytes"`
	Diverged  bool           `json:"diverged"`
	Services  int            `json:"services"`
	Instances int            `json:"instances"`
	Members   []StatusMember `json:"members"`
	Leases    Leases         `json:"leases"`
	Sessions  Sessions       `json:"sessions"`
	GRPC      *GRPCPort      `json:"grpc,omitempty" doc:"Absent when the gRPC port is off."`

	FeatureLevel  uint32   `json:"featureLevel,omitempty"`
	LevelWaitsFor []string `json:"levelWaitsFor,omitempty" doc:"Members that are older, are limited by --max-feature-level or are down."`
	AwaitsImport  bool     `json:"awaitsImport,omitempty" doc:"Until empty-cluster protection is turned off, Nacos' clients cannot publish, and absent configurations are unavailable."`

	Protection Protection `json:"protection,omitempty" enum:"listeners,reads,import" doc:"What empty-cluster protection covers, as in /configs/hold."`

	Questions []Question `json:"questions,omitempty" doc:"What the variables of Nacos' image leave open on this node."`
}

// Question is something that a setting has to decide.
type Question struct {
	Topic   string `json:"topic" enum:"accounts,cluster"`
	Problem string `json:"problem"`
	Advice  string `json:"advice"`
	Strict  bool   `json:"strict" doc:"False for a data directory that is older than the question."`
}

// The topics of a Question.
const (
	AboutAccounts = "accounts"
	AboutCluster  = "cluster"
)

// GRPCPort summarises a node's gRPC clients. Counters start at zero with the process.
type GRPCPort struct {
	Connections   int               `json:"connections"`
	Subscriptions int               `json:"subscriptions"`
	Clients       map[string]int    `json:"clients" doc:"Open connections by client name and version."`
	Pushes        uint64            `json:"pushes"`
	Acked         uint64            `json:"acked"`
	AckMeanMs     float64           `json:"ackMeanMs" doc:"Mean time from a push to its acknowledgement."`
	Ended         map[string]uint64 `json:"ended" doc:"Closed connections by reason."`
}

// Sessions counts the sessions of gRPC connections.
type Sessions struct {
	Total  int          `json:"total"`
	Own    int          `json:"own"`
	Fenced bool         `json:"fenced"`
	Silent []SilentNode `json:"silent,omitempty"`
}

// SilentNode is one start of a node that does not renew its sessions.
type SilentNode struct {
	Node  string `json:"node"`
	Epoch uint64 `json:"epoch"`
	AgeMs int64  `json:"ageMs"`
}

// StatusMember is a member as the node that answers sees it.
type StatusMember struct {
	ID          string `json:"id"`
	Address     string `json:"address"`
	PeerAddress string `json:"peerAddress"`
	State       string `json:"state"`
	Leader      bool   `json:"leader"`
	Voter       bool   `json:"voter"`
}

// Leases is the state of the leases and the storm guard. Only the leader knows more than Kept.
type Leases struct {
	Leading       bool         `json:"leading"`
	Total         int          `json:"total"`
	Unhealthy     int          `json:"unhealthy"`
	Silent        int          `json:"silent"`
	Storm         bool         `json:"storm"`
	Held          int          `json:"held"`
	Groups        []StormGroup `json:"groups,omitempty"`
	CompensatedMs int64        `json:"compensatedMs"`
	Kept          int          `json:"kept"`
}

// StormGroup counts leases that fell silent together: by service, address, network or cluster.
type StormGroup struct {
	By     string `json:"by"`
	Name   string `json:"name,omitempty"`
	Leases int    `json:"leases"`
}
