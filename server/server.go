// Package server puts a node together: state machine, Raft, leases and HTTP, in the order in
// which they start and stop. It is what cmd and the cluster tests embed; it decides
// nothing else.
//
// Goroutines of its own: the HTTP server's accept loop, the beat collector, the renewal
// of sessions, the pusher and the watches, and with accounts their set-up, all in one group that Stop ends and waits for.
package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/backup"
	"github.com/rollcall-io/rollcall/backup/schedule"
	"github.com/rollcall-io/rollcall/console"
	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/grpcapi"
	"github.com/rollcall-io/rollcall/health"
	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/httpapi"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/fastpath"
	"github.com/rollcall-io/rollcall/internal/admission"
	"github.com/rollcall-io/rollcall/internal/tracing"
	"github.com/rollcall-io/rollcall/push"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/liveness"
	"github.com/rollcall-io/rollcall/server/connlimit"
	"github.com/rollcall-io/rollcall/server/internal/budgets"
	"github.com/rollcall-io/rollcall/server/internal/catchup"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/peerauth"
)

// Node is one node of the registry. Start and Stop are called once each; the other
// methods are safe for concurrent use after Start.
type Node struct {
	opts Options
	log  hclog.Logger

	metrics *prometheus.Registry
	tracer  *tracing.Tracer // nil when off
	certs   certificates

	state     *fsm.FSM
	raft      *raftnode.Node
	budgets   *budgets.Members
	catchUp   *catchup.Gate
	monitor   *health.Monitor
	sessions  *session.Manager
	pusher    *push.Pusher
	watches   *push.Watches
	streams   *push.Streams   // nil, as the next, without a gRPC port
	grpc      *grpcapi.Server // for clients of Nacos 2.x and 3.x
	balancer  *rebalance.Balancer
	api       *httpapi.Server
	authority *auth.Authority
	audit     *audit.Log // nil, as the next, when off
	recorder  *audit.Recorder
	backups   *backup.Service
	schedule  *schedule.Scheduler

	// epoch is that of this start: milliseconds since 1970.
	epoch    uint64
	listener net.Listener
	share    connlimit.Share
	server   *fastpath.Server
	debug    *http.Server // nil unless DebugAddr is set
	// endSessions ends what the gRPC face hears of sessions, nil without it.
	endSessions func()
	// stopping tells Wait that the HTTP server's end was wanted.
	stopping atomic.Bool
	group    *errgroup.Group
	failed   context.Context // ends when something in group fails
	base     context.Context // parent of every request's context
	cancel   context.CancelFunc
}

// New checks the options and builds a node that does nothing yet. It opens the data
// directory, so that a second process on it is refused here.
func New(opts Options) (*Node, error) {
	if err := opts.Validate(); err != nil {
		return nil, err
	}
	if opts.Fatal == nil {
		return nil, errors.New("options: Fatal must be given")
	}
	log, err := newLogger(opts)
	if err != nil {
		return nil, err
	}
	n := &Node{opts: opts, log: log, share: shareDescriptors(opts, log)}
	if n.tracer, err = tracing.New(opts.Trace, opts.NodeID, opts.Version, log.Named("trace")); err != nil {
		return nil, err
	}
	if err := n.assemble(); err != nil {
		return nil, errors.Join(err, n.discard(), n.tracer.Close())
	}
	return n, nil
}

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

// assemble builds the parts. Raft and the monitor need each other; the monitor is reached
// through n, and nobody calls it before Start.
func (n *Node) assemble() (err error) {
	metrics := newMetrics(n.opts)
	n.metrics = metrics
	n.certs = newCertificates(n)
	n.state = fsm.New(fsm.Options{Logger: n.log.Named("fsm"), Metrics: metrics, Fatal: func(err error) { n.fatal(raftnode.ExitState, err) }})
	// Events are heard from the first entry on, those of the log at start included.
	if n.watches, err = n.newWatches(metrics); err != nil {
		return err
	}
	raftOpts, err := n.raftOptions(metrics)
	if err != nil {
		return err
	}
	if n.raft, err = raftnode.Open(raftOpts, n.state); err != nil {
		return err
	}
	n.budgets = budgets.New(n.raft, n.opts.stateBudget(), raftOpts.Gate)
	n.catchUp = catchup.New(replica{n.raft, n.state})
	n.epoch = uint64(n.opts.wallClock().UnixMilli())
	n.authority = auth.New(n.authOptions())
	if err = newBackups(n, metrics); err != nil {
		return err
	}
	if err = openAudit(n); err != nil {
		return err
	}
	if err = newGRPC(n, metrics); err != nil {
		return err
	}
	if n.monitor, err = newMonitor(n, metrics); err != nil {
		return err
	}
	if n.sessions, err = newSessions(n, metrics); err != nil {
		return err
	}
	if n.pusher, err = n.newPusher(metrics); err != nil {
		return err
	}
	n.balancer = newBalancer(n)
	n.api, err = newAPI(n, metrics)
	return err
}

func (n *Node) raftOptions(metrics prometheus.Registerer) (raftnode.Options, error) {
	o := raftnode.DefaultOptions()
	o.NodeID, o.DataDir = n.opts.NodeID, n.opts.DataDir
	o.PeerAddr, o.Advertise, o.HTTPAddr = n.opts.PeerAddr, n.opts.Advertise, n.opts.clientAddress()
	o.BootstrapExpect, o.Join = n.opts.BootstrapExpect, n.opts.Join
	o.ElectionTimeout, o.CommitTimeout = n.opts.ElectionTimeout, n.opts.commitTimeout(o.CommitTimeout)
	o.SnapshotInterval, o.SnapshotEntries = n.opts.SnapshotInterval, n.opts.SnapshotEntries
	o.Version, o.Level, o.DeadMemberTimeout = n.opts.Version, n.opts.featureLevel(), n.opts.DeadMemberTimeout
	o.TrailingLogs, o.LogStore = n.opts.trailingLogs(n.log), store.Backend(n.opts.LogStore)
	o.OnBeats = func(ctx context.Context, b liveness.BeatBatch) (liveness.BeatAnswer, error) {
		return n.monitor.HandleBeats(ctx, b)
	}
	o.QueryHandlers = queryHandlers(n)
	o.LeaderJobs = []raftnode.LeaderJob{
		func(ctx context.Context, term uint64) { n.monitor.Lead(ctx, term) },
		func(ctx context.Context, term uint64) { n.sessions.Lead(ctx, term) },
		func(ctx context.Context, _ uint64) { n.schedule.Lead(ctx) },
		n.cleanEmptyServices,
		func(ctx context.Context, _ uint64) { n.budgets.Lead(ctx) },
		func(ctx context.Context, term uint64) { expireOverrides(ctx, term, n) },
		func(ctx context.Context, term uint64) { leadUpgrade(ctx, term, n) },
	}
	o.Unchanged = n.unchanged
	o.Gate = admission.New(n.state.Meter(), admission.Budget{Bytes: n.opts.stateBudget()}, metrics)
	o.Gate.Log = n.log
	o.MaxAppendEntries = appendEntries(o.MaxAppendEntries)
	o.LogCacheBytes = int(cacheBytes(logCacheBytes, smallCacheParts))
	o.Fatal = n.fatal
	o.Log, o.Metrics, o.Tracer = n.log, metrics, n.tracer
	o.Listen, o.Dial = n.opts.ListenPeer, n.opts.DialPeer
	o.WallClock = n.opts.wallClock
	own, err := peerauth.Load(n.opts.ClusterSecretFile, n.certs.peer, func(err error) { n.log.Error("peer port", "err", err) })
	if err != nil {
		return o, err
	}
	o.Secret, o.TLS, o.Reload = own.Get().Secret, own.Get().TLS, own.Get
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

// probePaths are answered also when all connections are taken, and without TLS.
var probePaths = []string{"/livez", "/readyz"}

// Start opens the HTTP port, starts Raft and returns once both run, which may be long
// before the node is ready. After an error call Stop all the same.
func (n *Node) Start(ctx context.Context) error {
	listener, err := net.Listen("tcp", n.opts.HTTPAddr)
	if err != nil {
		return fmt.Errorf("listen for clients: %w (--http-addr chooses another address)", err)
	}
	n.listener = connlimit.New(listener, connlimit.Options{Max: n.share.Clients, Probes: n.api.Handler(),
		ProbePaths: probePaths, Metrics: n.metrics})
	n.base, n.cancel = context.WithCancel(context.WithoutCancel(ctx))
	n.group, n.failed = errgroup.WithContext(n.base)
	general := n.api.HTTPServer(n.base)
	general.Handler = console.Mount(general.Handler)
	n.server = fastpath.New(general, n.opts.fastPaths(), n.metrics)
	secure := n.opts.HTTPS
	secure.Files = n.certs.http
	if n.listener, err = secure.Secure(n.listener, general, probePaths, n.log); err != nil {
		return err
	}
	n.log.Info("starting", n.opts.effective()...)
	if err := n.raft.Start(ctx); err != nil {
		return err
	}
	if err := errors.Join(n.startDebug(), startDNS(n)); err != nil {
		return err
	}
	n.state.Listen(n.monitor)
	n.state.Listen(n.pusher)
	n.group.Go(n.serveHTTP)
	n.group.Go(func() error { return n.certs.Run(n.base) })
	if n.opts.Auth {
		n.group.Go(func() error { return n.setUpAccounts(n.base) })
	} else {
		n.log.Warn("accounts are off: whoever reaches the HTTP port may read and change everything (--auth turns them on)")
	}
	n.group.Go(func() error { return n.catchUp.Run(n.base) })
	n.group.Go(func() error { return followCondition(n.base, n) })
	n.group.Go(func() error { return n.monitor.Run(n.base) })
	n.group.Go(func() error { return n.sessions.Run(n.base) })
	n.group.Go(func() error { return n.pusher.Run(n.base) })
	n.group.Go(func() error { return n.watches.Run(n.base) })
	n.group.Go(func() error { return n.balancer.Run(n.base) })
	return startGRPC(n)
}

func (n *Node) serveHTTP() error {
	err := n.server.Serve(n.listener)
	if n.stopping.Load() && errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("serve clients on %s: %w", n.listener.Addr(), err)
}

// Wait blocks until ctx ends, which is no error, or until the node cannot go on.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-n.failed.Done():
		return context.Cause(n.failed)
	}
}

// HTTPAddr is the address on which clients are served, with the real port.
func (n *Node) HTTPAddr() string { return n.listener.Addr().String() }

// Raft, State and Monitor give tests the parts.
func (n *Node) Raft() *raftnode.Node { return n.raft }

// State is the node's replicated state.
func (n *Node) State() *fsm.FSM { return n.state }

// Epoch is that of this start of the node: the sessions of its connections carry it.
func (n *Node) Epoch() uint64 { return n.epoch }

// Monitor is what keeps the node's leases.
func (n *Node) Monitor() *health.Monitor { return n.monitor }

func (n *Node) fatal(code int, err error) {
	n.log.Error("cannot go on", "err", err, "exit", code)
	n.opts.Fatal(code)
}
