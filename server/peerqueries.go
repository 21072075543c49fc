package server

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/limits/quotaedit"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server/internal/authmode"
	"github.com/rollcall-io/rollcall/server/internal/budgets"
	"github.com/rollcall-io/rollcall/server/internal/checks"
	"github.com/rollcall-io/rollcall/server/internal/diagnostics"
	"github.com/rollcall-io/rollcall/server/internal/handover"
	"github.com/rollcall-io/rollcall/server/internal/lastbeats"
	"github.com/rollcall-io/rollcall/server/internal/linker"
	"github.com/rollcall-io/rollcall/server/internal/peers"
	"github.com/rollcall-io/rollcall/server/internal/reach"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/internal/roster"
	"github.com/rollcall-io/rollcall/server/internal/signingkey"
)

// queryHandlers answer the questions of other nodes.
func (n *Node) queryHandlers() map[string]raftnode.QueryHandler {
	return map[string]raftnode.QueryHandler{
		n.statusTopic().Name: n.statusTopic().Answer,
		signInTopic:          n.answerSignInCheck,
		auditTopic:           auditLogs{n}.answer,

		n.configListenersTopic().Name: n.configListenersTopic().Answer,
		n.mistakesTopic().Name:        n.mistakesTopic().Answer,

		checks.TopicUnheard: func(_ context.Context, q []byte) ([]byte, error) { return n.checks().ServeUnheard(q) },
		checks.TopicProbes:  func(_ context.Context, q []byte) ([]byte, error) { return n.checks().ServeProbes(q) },

		pushTopic:          func(_ context.Context, question []byte) ([]byte, error) { return n.pusher.Answer(question) },
		budgets.Topic:      func(context.Context, []byte) ([]byte, error) { return n.budgets.Answer(), nil },
		budgets.RoomTopic:  answerRoom,
		quotaedit.Topic:    func(ctx context.Context, q []byte) ([]byte, error) { return n.quotas.Answer(ctx, q) },
		signingkey.Topic:   func(ctx context.Context, q []byte) ([]byte, error) { return n.signingKey().Answer(ctx, q) },
		authmode.Topic:     func(ctx context.Context, q []byte) ([]byte, error) { return n.authMode.Answer(ctx, q) },
		levelTopic:         n.opts.answerLevel,
		diagnostics.Topic:  func(ctx context.Context, q []byte) ([]byte, error) { return n.diagnoser().Answer(ctx, q) },
		peers.TopicSilent:  peers.AnswerSilent(func() liveness.SilentNotes { return n.monitor.Silent() }),
		peers.TopicRenewed: peers.AnswerRenewed(func(refs []registry.LeaseRef) { n.monitor.Renewed(refs) }),
		lastbeats.Topic:    func(ctx context.Context, q []byte) ([]byte, error) { return n.lastBeats().Answer(ctx, q) },
		peers.TopicRenewSessions: peers.AnswerRenewal(func(r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
			return n.sessions.HandleRenewal(r)
		}),
		rebalance.Topic:       func(ctx context.Context, q []byte) ([]byte, error) { return n.balancer.Answer(ctx, q) },
		linker.Topic:          func(ctx context.Context, q []byte) ([]byte, error) { return n.links.Answer(ctx, q) },
		handover.Topic:        func(_ context.Context, q []byte) ([]byte, error) { return n.departure.Answer(n.raft.ID(), q), nil },
		roster.Topic:          func(_ context.Context, q []byte) ([]byte, error) { return n.clientRoster().Answer(q) },
		reach.Topic:           func(_ context.Context, q []byte) ([]byte, error) { return n.reach.Answer(q) },
		reach.ClientsTopic:    func(_ context.Context, q []byte) ([]byte, error) { return n.reach.AnswerClients(q) },
		peers.TopicProbeTimes: func(_ context.Context, q []byte) ([]byte, error) { return n.probes().Answer(q) },
		peers.TopicLeader:     func(context.Context, []byte) ([]byte, error) { return peers.AnswerLeader(n.raft) },
	}
}

// topicOf may be called before n.raft is set.
func topicOf[Q, A any](n *Node, name string, local func(Q) A) gather.Topic[Q, A] {
	ask := func(ctx context.Context, topic string, question []byte) map[string][]byte {
		return n.raft.QueryPeers(ctx, topic, question)
	}
	return gather.Topic[Q, A]{Name: name, Local: local, Ask: ask}
}
