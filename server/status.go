package server

import (
	"net"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/registry/report"
	"github.com/rollcall-io/rollcall/server/connlimit"
	"github.com/rollcall-io/rollcall/server/diagnostics"
	"github.com/rollcall-io/rollcall/server/lastbeats"
)

// status puts together what the parts know of this node.
func (n *Node) status() report.NodeStatus {
	r, k := n.raft.Status(), n.monitor.Status()
	s := report.NodeStatus{
		ID: r.ID, ClusterID: r.ClusterID, Version: n.opts.Version, State: r.State, Leader: r.Leader, Term: r.Term,
		Condition: n.raft.Condition().String(),
		Applied:   r.Applied, Snapshot: r.SnapshotIndex, LagMs: r.Lag.Milliseconds(), FreeDisk: r.FreeDisk, Members: r.Members,
		Leases: report.LeaseStatus{
			Leading: k.Leading, Total: k.Leases, Unhealthy: k.Unhealthy, Silent: k.Silent,
			Storm: k.Storm, Held: k.StormHeld, Groups: k.StormGroups, CompensatedMs: k.Compensated.Milliseconds(), Kept: k.BufferedBeats,
		},
	}
	if err := n.raft.Ready(); err != nil {
		s.NotReady = err.Error()
	}
	c := n.sessions.Status()
	s.Sessions = report.SessionStatus{Total: c.Sessions, Own: c.Own, Fenced: c.Fenced, Silent: c.Silent}
	if n.grpc != nil {
		s.GRPC = new(n.grpc.Roster().Status())
	}
	s.FeatureLevel, s.LevelWaitsFor = n.state.FeatureLevel(), n.raft.Membership().LevelWaitsFor()
	_, s.Diverged = n.state.Diverged()
	s.Services, s.Instances = n.state.Counts()
	return s
}

// cluster is a raftnode.Node under the names that httpapi uses.
type cluster struct{ *raftnode.Node }

// NodeID is the id of this node.
func (c cluster) NodeID() string { return c.ID() }

// LagMs is how old this node's state may be, in milliseconds.
func (c cluster) LagMs() int64 { return c.Lag().Milliseconds() }

// lastBeats tells when instances last beat, on every node.
func lastBeats(n *Node) lastbeats.Source {
	return lastbeats.Source{Ages: n.monitor.LastBeats, Ask: n.raft.QueryPeers, Now: n.opts.wallClock}
}

// diagnoser measures this node and compares it with the others.
func diagnoser(n *Node) diagnostics.Node {
	return diagnostics.Node{
		Cluster: n.raft, State: n.state, ServiceDigests: n.state.Inspector().EachServiceDigest, Metrics: n.metrics,
		Now: n.opts.wallClock, Settings: n.opts.effective(), Join: n.opts.Join, Ping: n.raft.PingPeer,
		Describe: func() apiv1.NodeDiagnostics {
			status := n.raft.Status()
			_, port, _ := net.SplitHostPort(n.opts.grpcSettings().Address())
			grpcPort, _ := strconv.Atoi(port) // 0 when the port is off
			return apiv1.NodeDiagnostics{
				ID: status.ID, Version: n.opts.Version, FreeDisk: status.FreeDisk,
				HTTPAddress: n.opts.clientAddress(), PeerAddress: status.Address, GRPCPort: grpcPort,
				MaxOpenFiles: connlimit.Descriptors(), MaxConnections: n.opts.MaxConnections, FitConnections: n.share.Clients,
				Certificates: n.certs.Certificates(), Auth: n.opts.Auth, StrictPasswordChange: n.opts.AuthStrictPasswordChange,
				OversizedLists: n.oversizedLists(),
				FoundsAlone:    n.raft.WouldFoundAlone(), Memory: describeMemory(n), OutOfContact: n.raft.OutOfContact(),
			}
		},
	}
}
