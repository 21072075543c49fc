package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/backup"
	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/health"
	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/liveness"
	"github.com/rollcall-io/rollcall/server/diagnostics"
	"github.com/rollcall-io/rollcall/server/internal/budgets"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/lastbeats"
	"github.com/rollcall-io/rollcall/server/peers"
	"github.com/rollcall-io/rollcall/server/roster"
)

// newMonitor builds what keeps the leases of instances that beat.
func newMonitor(n *Node, metrics prometheus.Registerer) (*health.Monitor, error) {
	o := health.DefaultOptions()
	o.Node, o.State, o.Cluster = n.raft.ID(), n.state, n.raft
	o.Peers = peers.Leases{Query: n.raft.QueryPeers, Log: n.log}
	o.Logger, o.Registerer = n.log, metrics
	o.Probe.Concurrency = n.share.Probes
	o.ScanInterval = n.opts.HealthScanInterval
	o.WallMs = func() int64 { return n.opts.wallClock().UnixMilli() }
	return health.New(o)
}

func probes(n *Node) peers.Probes {
	return peers.Probes{QueryLeader: n.raft.QueryLeader, Local: n.monitor.ProbeTimes}
}

// queryHandlers answer the questions of other nodes.
func queryHandlers(n *Node) map[string]raftnode.QueryHandler {
	return map[string]raftnode.QueryHandler{
		statusTopic(n).Name: statusTopic(n).Answer,
		auditTopic(n).Name:  auditTopic(n).Answer,

		pushTopic:          func(_ context.Context, question []byte) ([]byte, error) { return n.pusher.Answer(question) },
		budgets.Topic:      func(context.Context, []byte) ([]byte, error) { return n.budgets.Answer(), nil },
		levelTopic:         n.offerLevel,
		diagnostics.Topic:  func(ctx context.Context, q []byte) ([]byte, error) { return diagnoser(n).Answer(ctx, q) },
		peers.TopicSilent:  peers.AnswerSilent(func() liveness.SilentNotes { return n.monitor.Silent() }),
		peers.TopicRenewed: peers.AnswerRenewed(func(refs []registry.LeaseRef) { n.monitor.Renewed(refs) }),
		backup.Topic:       func(ctx context.Context, q []byte) ([]byte, error) { return n.backups.Answer(ctx, q) },
		lastbeats.Topic:    func(ctx context.Context, q []byte) ([]byte, error) { return lastBeats(n).Answer(ctx, q) },
		peers.TopicRenewSessions: peers.AnswerRenewal(func(r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
			return n.sessions.HandleRenewal(r)
		}),
		rebalance.Topic:       func(ctx context.Context, q []byte) ([]byte, error) { return n.balancer.Answer(ctx, q) },
		roster.Topic:          func(_ context.Context, q []byte) ([]byte, error) { return clientRoster(n).Answer(q) },
		peers.TopicProbeTimes: func(_ context.Context, q []byte) ([]byte, error) { return probes(n).Answer(q) },
		peers.TopicLeader:     func(context.Context, []byte) ([]byte, error) { return peers.AnswerLeader(n.raft) },
	}
}

// newSessions builds what keeps the sessions of connections. The time of this start is its
// epoch.
func newSessions(n *Node, metrics prometheus.Registerer) (*session.Manager, error) {
	o := session.DefaultOptions()
	o.Node, o.Epoch = n.raft.ID(), n.epoch
	o.State, o.Cluster = n.state, sessionCluster{n.raft, peers.Sessions{Raft: n.raft}}
	if n.grpc != nil {
		o.Connections = n.grpc
	}
	o.Ready = func() bool { return n.raft.Ready() == nil }
	o.Logger, o.Registerer = n.log, metrics
	o.TTL, o.ScanInterval = n.opts.SessionTTL, n.opts.HealthScanInterval
	return session.New(o)
}

// These parts of the state are found by type assertions.
var (
	_ session.ChallengeState = (*fsm.FSM)(nil)
	_ publish.ClaimState     = (*fsm.FSM)(nil)
	_ health.WaitingClaims   = (*fsm.FSM)(nil)
)

// sessionCluster is session.Cluster: the log by raftnode, the rest by questions to peers.
type sessionCluster struct {
	*raftnode.Node
	peers.Sessions
}
