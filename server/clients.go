package server

import (
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/health"
	"github.com/rollcall-io/rollcall/internal/limits/connlimit"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/internal/roster"
)

// shareDescriptors bounds what takes descriptors by how many this process may have: clients
// that took them all would leave none to the peers.
func shareDescriptors(o Options, log hclog.Logger) connlimit.Share {
	descriptors, probes := connlimit.Descriptors(), health.DefaultOptions().Probe.Concurrency
	ports := o.clientPorts()
	share := connlimit.Shares(descriptors, o.MaxConnections*ports, probes)
	share.Clients /= ports // each port may have as many
	if share.Clients < o.MaxConnections || share.Probes < probes {
		log.Warn("the limit on open files allows fewer connections than are set (ulimit -n, LimitNOFILE)", "descriptors", descriptors,
			"max_connections", o.MaxConnections, "clients", share.Clients, "probes", share.Probes)
	}
	return share
}

// clientPorts is how many ports take clients' connections.
func (o Options) clientPorts() int {
	if o.grpcSettings().Address() == "" {
		return 1
	}
	return 2
}

// clientRoster lists the connections and subscribers of all nodes.
func (n *Node) clientRoster() roster.Roster {
	r := roster.Roster{Pusher: n.pusher, Ask: n.raft.QueryPeers}
	if n.grpc != nil {
		r.Port = n.grpc.Roster()
	}
	return r
}

// newBalancer builds what spreads the gRPC connections over the nodes.
func (n *Node) newBalancer() *rebalance.Balancer {
	var port rebalance.Port
	if n.grpc != nil {
		port = n.grpc
	}
	return rebalance.New(n.raft, port, n.log.Named("rebalance"))
}
