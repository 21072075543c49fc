// Package server puts a node together: the state machine, Raft, health checks, push, the HTTP,
// gRPC and DNS ports and the links to other clusters, in the order in which they start and stop.
// It is what cmd and the cluster tests embed. It also sets the defaults, answers the questions
// of other nodes, and runs the leader's jobs, such as raising the feature level.
//
// The loops of these parts run in one group of goroutines, which Stop ends and waits for.
//
// A program that embeds a node can rely on [New], [DefaultOptions], the fields of [Options] except
// AdjustRaft, and [Node.Start], [Node.Wait], [Node.Stop] and [Node.HTTPAddr]. Any release may change
// the other names.
package server

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/health"
	"github.com/rollcall-io/rollcall/health/session"
	"github.com/rollcall-io/rollcall/httpapi"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/httpapi/fastpath"
	"github.com/rollcall-io/rollcall/internal/backup"
	"github.com/rollcall-io/rollcall/internal/backup/schedule"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/limits/connlimit"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/limits/quotaedit"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
	"github.com/rollcall-io/rollcall/internal/push"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server/internal/authmode"
	"github.com/rollcall-io/rollcall/server/internal/budgets"
	"github.com/rollcall-io/rollcall/server/internal/catchup"
	"github.com/rollcall-io/rollcall/server/internal/handover"
	"github.com/rollcall-io/rollcall/server/internal/linker"
	"github.com/rollcall-io/rollcall/server/internal/reach"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/internal/tokenwatch"
)

// Node is one node of the registry. Start is called once and Stop at any time; the other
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
	quotas    *quotaedit.Editor // the writer of HTTP requests
	memory    inflight.Allowance
	catchUp   *catchup.Gate
	configs   *configservice.Service
	monitor   *health.Monitor
	sessions  *session.Manager
	pusher    *push.Pusher
	watches   *push.Watches
	streams   *push.Streams   // nil, as the next, without a gRPC port
	grpc      *grpcapi.Server // for clients of Nacos 2.x and 3.x
	consumers *consumers.Memory
	mistakes  *mistakes.Log
	hints     proxyhint.Recent
	reach     *reach.Reach
	balancer  *rebalance.Balancer
	api       *httpapi.Server
	authority *auth.Authority
	authMode  *authmode.Keeper
	anonymous anonymous.Rule
	tokens    *tokenwatch.Watch
	signIn    *signin.Service
	audit     *audit.Log // nil, as the next, when off
	recorder  *audit.Recorder
	backups   *backup.Service
	schedule  *schedule.Scheduler
	webhooks  webhooks
	links     *linker.Linker
	departure handover.Departure
	away      atomic.Bool // clients are sent away, because this node is left behind, removed or about to be
	wasCutOff atomic.Bool // what cutOff said when followCondition last asked
	// firstPassword is that of AuthAdminPasswordFile, empty without one.
	firstPassword string
	// accountsSetUp says that readiness no longer waits for setUpAccounts.
	accountsSetUp atomic.Bool

	// epoch is that of this start: milliseconds since 1970.
	epoch    uint64
	listener net.Listener
	share    connlimit.Share
	server   *fastpath.Server
	general  *http.Server // behind server
	debug    *http.Server // nil unless DebugAddr is set
	// endSessions ends what the gRPC face hears of sessions, nil without it.
	endSessions func()
	// transition is the lock of Start and Stop; a channel, so that the wait for it can end.
	transition chan struct{}
	stopErr    error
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
	n := &Node{opts: opts, log: log, share: shareDescriptors(opts, log), memory: opts.allowance(), transition: make(chan struct{}, 1)}
	if n.firstPassword, err = opts.AdminPassword(); err != nil {
		return nil, err
	}
	if n.tracer, err = tracing.New(opts.Trace, opts.NodeID, opts.Version, log.Named("trace")); err != nil {
		return nil, err
	}
	if err := n.assemble(); err != nil {
		return nil, errors.Join(err, n.discard(), n.tracer.Close())
	}
	return n, nil
}

// assemble builds the parts. Raft and the monitor need each other; the monitor is reached
// through n, and nobody calls it before Start.
func (n *Node) assemble() (err error) {
	metrics := newMetrics(n.opts)
	metrics.MustRegister(allowanceMetrics{n.memory})
	n.metrics = metrics
	n.certs = n.newCertificates()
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
	if err = n.openAuthMode(); err != nil {
		return err
	}
	n.quotas = quotaedit.New(n.raft, n.state)
	n.budgets = n.newBudgets(raftOpts.Gate)
	n.consumers = n.opts.newConsumerMemory()
	n.catchUp = catchup.New(replica{n.raft, n.state})
	n.configs = n.newConfigs(metrics)
	n.epoch = uint64(n.opts.wallClock().UnixMilli())
	if err = n.openSignIn(); err != nil {
		return err
	}
	n.tokens = tokenwatch.New(n.state.Accounts)
	metrics.MustRegister(n.tokens)
	n.authority = auth.New(n.authOptions())
	n.mistakes = mistakes.NewLog(mistakeAccounts{n.authority})
	n.mistakes.WatchPlainText(n.log.Named("tls"), n.opts.AuthTokenTTL)
	if err = n.newBackups(metrics); err != nil {
		return err
	}
	if err = n.openAudit(); err != nil {
		return err
	}
	if err = n.newGRPC(metrics); err != nil {
		return err
	}
	if n.monitor, err = n.newMonitor(metrics); err != nil {
		return err
	}
	if n.sessions, err = n.newSessions(metrics); err != nil {
		return err
	}
	if n.pusher, err = n.newPusher(metrics); err != nil {
		return err
	}
	if err = n.newWebhooks(metrics); err != nil {
		return err
	}
	if err = n.newLinks(raftOpts.Gate, metrics); err != nil {
		return err
	}
	n.balancer, n.reach = n.newBalancer(), n.newReach()
	metrics.MustRegister(n.reach)
	n.api, err = n.newAPI(metrics)
	return err
}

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
