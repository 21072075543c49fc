package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/health"
	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/server/internal/checks"
	"github.com/rollcall-io/rollcall/server/internal/lastbeats"
	"github.com/rollcall-io/rollcall/server/internal/peers"
)

// newMonitor builds what keeps the leases of instances that beat.
func (n *Node) newMonitor(metrics prometheus.Registerer) (*health.Monitor, error) {
	o := health.DefaultOptions()
	o.Node, o.State, o.Cluster = n.raft.ID(), n.state, n.raft
	o.Peers = peers.Leases{Query: n.raft.QueryPeers, Log: n.log}
	o.Pauses = n.catchUp
	o.Logger, o.Registerer = n.log, metrics
	o.Probe.Concurrency = n.share.Probes
	o.ScanInterval = n.opts.HealthScanInterval
	o.WallMs = func() int64 { return n.raft.Now().UnixMilli() }
	return health.New(o)
}

func (n *Node) probes() peers.Probes {
	return peers.Probes{QueryLeader: n.raft.QueryLeader, Local: n.monitor.ProbeTimes}
}

// lastBeats tells when instances last beat, on every node.
func (n *Node) lastBeats() lastbeats.Source {
	return lastbeats.Source{Ages: n.monitor.LastBeats, Ask: n.raft.QueryPeers, Now: n.raft.Now}
}

func (n *Node) checks() checks.Source { return checks.Source{Monitor: n.monitor, Leader: n.raft} }

// inspector adds what the leader knows of health checks to the state's overrides and timeline.
func (n *Node) inspector() native.HealthInspector {
	return struct {
		fsm.Inspector
		checks.Source
	}{n.state.Inspector(), n.checks()}
}
