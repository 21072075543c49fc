package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server/internal/peers"
)

// newSessions builds what keeps the sessions of connections. The time of this start is its
// epoch.
func (n *Node) newSessions(metrics prometheus.Registerer) (*session.Manager, error) {
	o := session.DefaultOptions()
	o.Node, o.Epoch = n.raft.ID(), n.epoch
	o.State, o.Cluster = n.state, sessionCluster{n.raft, peers.Sessions{Raft: n.raft}}
	if n.grpc != nil {
		o.Connections, o.Admission = n.grpc, n.grpc
	}
	o.Ready = func() bool { return n.raft.Ready() == nil && n.raft.Condition() == roster.Serving } // a stale node takes no registration
	o.Logger, o.Registerer = n.log, metrics
	o.TTL, o.ScanInterval = n.opts.SessionTTL, n.opts.HealthScanInterval
	return session.New(o)
}

// sessionCluster is session.Cluster: the log by raftnode, the rest by questions to peers.
type sessionCluster struct {
	*raftnode.Node
	peers.Sessions
}
