// Package report holds what a node reports of itself and its cluster. The values are copies
// and none is replicated. It is pure, like registry.
package report

import "github.com/rollcall-io/rollcall/internal/registry/liveness"

// NodeStatus is what an operator wants to know of one node: where it stands in the
// cluster and how the leases are. It is a copy.
type NodeStatus struct {
	ID        string
	ClusterID string
	Version   string
	// NotReady is why clients should not use the node now, empty when they may.
	NotReady string
	// Condition is the name of the node's roster.Condition.
	Condition string
	// State is the node's role in Raft: Follower, Candidate, Leader, Shutdown, or Forming
	// before Raft runs. Leader is the id of the leader, empty when none is known.
	State  string
	Leader string
	Term   uint64
	// Applied is the index that the state stands at, Snapshot that of the newest snapshot.
	Applied  uint64
	Snapshot uint64
	LagMs    int64
	// FeatureLevel is the cluster's; LevelWaitsFor are the members that keep it from rising.
	FeatureLevel  uint32
	LevelWaitsFor []string
	// AwaitsImport says that the node keeps Nacos' clients waiting for an import of configurations.
	AwaitsImport bool
	// Protection is what empty-cluster protection covers on the node, as in the API.
	Protection string
	// FreeDisk is what is free in the data directory, in bytes; 0 when not known.
	FreeDisk uint64
	// Diverged is true once the node's state was found to differ from the leader's.
	Diverged  bool
	Services  int
	Instances int
	Members   []Member
	Leases    LeaseStatus
	Sessions  SessionStatus
	// GRPC is nil when the gRPC port is off.
	GRPC *GRPCStatus
}

// SessionStatus is the state of the sessions of client connections.
type SessionStatus struct {
	// Total are those of all nodes, Own those of this start of the node.
	Total int
	Own   int
	// Fenced tells that this node cannot renew its sessions although there is a leader, and
	// sends its publishers elsewhere.
	Fenced bool
	// Silent are the nodes that do not renew their sessions, as the leader knows them.
	Silent []liveness.SilentNode
}

// LeaseStatus is the state of the leases, as the leader knows it; on other nodes all but
// Kept is zero.
type LeaseStatus struct {
	Leading bool
	// Total are the leases in force, Unhealthy those whose instance is unhealthy, Silent
	// those whose beat is late.
	Total     int
	Unhealthy int
	Silent    int
	// Storm tells whether so many went silent at once that evictions wait one more delete
	// timeout; Held is how many wait, Groups the largest groups that fell silent together.
	Storm  bool
	Held   int
	Groups []StormGroup
	// CompensatedMs is the time that pauses of the process took out of all leases.
	CompensatedMs int64
	// Kept are the beats that this node holds for the next leader.
	Kept int
}

// States of a Member, spelled as Nacos spells them in its server lists.
const (
	MemberUp         = "UP"
	MemberSuspicious = "SUSPICIOUS"
	MemberDown       = "DOWN"
	MemberStarting   = "STARTING"
)

// Member is one node of the cluster as the node that was asked sees it.
type Member struct {
	// ID is the node id, unique in the cluster.
	ID string
	// Address is where the member serves HTTP, `host:port`; empty while unknown.
	Address string
	// PeerAddress is where other members reach it, `host:port`.
	PeerAddress string
	// State is one of the Member constants: what the asked node last heard of it.
	State string
	// Leader tells whether it leads, Voter whether it counts for a majority.
	Leader bool
	Voter  bool
}

// StormGroup are leases that fell silent together.
type StormGroup struct {
	// By tells what they have in common: service, address or network, whose name is Name;
	// or cluster, without a name, when silence is spread over it.
	By   string
	Name string
	// Leases is how many would be evicted.
	Leases int
}
