package server

import (
	"context"
	"maps"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/raftnode/peerauth"
	"github.com/rollcall-io/rollcall/raftnode/store"
)

func (n *Node) raftOptions(metrics prometheus.Registerer) (raftnode.Options, error) {
	o := raftnode.DefaultOptions()
	o.NodeID, o.DataDir = n.opts.NodeID, n.opts.DataDir
	o.PeerAddr, o.Advertise, o.HTTPAddr = n.opts.PeerAddr, n.opts.Advertise, n.opts.clientAddress()
	o.BootstrapExpect, o.Join = n.opts.BootstrapExpect, n.opts.Join
	o.ElectionTimeout, o.CommitTimeout = n.opts.ElectionTimeout, n.opts.commitTimeout(o.CommitTimeout)
	o.SnapshotInterval, o.SnapshotEntries = n.opts.SnapshotInterval, n.opts.SnapshotEntries
	o.Version, o.Level, o.DeadMemberTimeout = n.opts.Version, n.opts.featureLevel(), n.opts.DeadMemberTimeout
	o.TrailingLogs, o.LogStore = n.opts.trailingLogs(n.log), store.Backend(n.opts.LogStore)
	o.StaleRestartWindow = n.opts.StaleRestartWindow
	o.OnBeats = func(ctx context.Context, b liveness.BeatBatch) (liveness.BeatAnswer, error) {
		return n.monitor.HandleBeats(ctx, b)
	}
	o.QueryHandlers = n.queryHandlers()
	maps.Copy(o.QueryHandlers, n.webhookQueries())
	o.LeaderJobs = []raftnode.LeaderJob{
		func(ctx context.Context, term uint64) { n.monitor.Lead(ctx, term) },
		func(ctx context.Context, term uint64) { n.sessions.Lead(ctx, term) },
		func(ctx context.Context, _ uint64) { n.schedule.Lead(ctx) },
		n.cleanEmptyServices,
		func(ctx context.Context, _ uint64) { n.budgets.Refresh(ctx) },
		n.expireOverrides,
		n.leadUpgrade,
		n.deliverWebhooks,
		func(ctx context.Context, term uint64) { n.links.Lead(ctx, term) },
	}
	if len(n.opts.Webhooks.Hooks) > 0 {
		o.BeforeWrite = n.storeWebhooks
	}
	o.Unchanged = n.unchanged
	o.Gate = admission.New(n.state.Meter(), admission.Budget{Bytes: n.opts.stateBudget()}, metrics)
	o.Gate.Log = n.log
	o.MaxAppendEntries = appendEntries(o.MaxAppendEntries)
	o.LogCacheBytes = int(cacheBytes(logCacheBytes, contentCacheParts))
	o.Fatal = n.fatal
	o.Log, o.Metrics, o.Tracer = n.log, metrics, n.tracer
	o.Listen, o.Dial = n.opts.ListenPeer, n.opts.DialPeer
	o.WallClock = n.opts.wallClock
	own, err := peerauth.Load(n.opts.ClusterSecretFile, n.certs.peer, func(err error) { n.log.Error("peer port", "err", err) })
	if err != nil {
		return o, err
	}
	o.Secret, o.TLS, o.Reload = own.Get().Secret, own.Get().TLS, own.Get
	if n.opts.AdjustRaft != nil {
		n.opts.AdjustRaft(&o)
	}
	return o, nil
}

// unchanged answers a registration that would change nothing from the applied state,
// refreshing its lease. raftnode asks it on a verified leader with nothing in flight for
// the key.
func (n *Node) unchanged(r command.Register) (command.Result, bool) {
	return renewUnchanged(n.state, n.monitor.Renew, r)
}

// registrations is the applied state as far as renewUnchanged reads it.
type registrations interface {
	Unchanged(command.Register) (registry.LeaseRef, bool)
	Applied() uint64
}

func renewUnchanged(state registrations, renew func(registry.LeaseRef) bool, r command.Register) (command.Result, bool) {
	ref, same := state.Unchanged(r)
	if !same || ref.Number != 0 && !renew(ref) {
		return command.Result{}, false
	}
	// Read last: a follower answers once it has applied this index, which must hold the instance.
	return command.Result{Index: state.Applied()}, true
}

// cluster is a raftnode.Node under the names that httpapi uses.
type cluster struct {
	*raftnode.Node
	whole *Node
}

// Ready is what the readiness probes report.
func (c cluster) Ready() error { return c.whole.ready() }

// NodeID is the id of this node.
func (c cluster) NodeID() string { return c.ID() }

// LagMs is how old this node's state may be, in milliseconds.
func (c cluster) LagMs() int64 { return c.Lag().Milliseconds() }
