package httpapi

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/httpapi/internal/loader"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/watch"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Reader reads the state of this node. Services and instances that it returns are
// immutable. All methods are safe for concurrent use; only WaitApplied blocks.
type Reader interface {
	rest.Tags
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// Instance is a registered instance, nil when there is none.
	Instance(registry.InstanceKey) *registry.Instance
	// Services are the services of a namespace in the order of their grouped names.
	Services(namespace string) []*registry.Service
	// NamespaceIDs are all known namespaces: those that have services, or had and have a record.
	NamespaceIDs() []string
	// Namespaces are the records of namespaces made by hand.
	Namespaces() []registry.Namespace
	// Dependents is what the deletion of a namespace would meet.
	Dependents(namespace string) dependents.Outlook
	// Counts are the numbers of services and of instances.
	Counts() (services, instances int)
	// Switches are the replicated settings.
	Switches() registry.Switches
	// Accounts are the users, roles and permissions; the value is immutable.
	Accounts() *account.Accounts
	// Session is the record of a gRPC connection that registers, and whether there is one.
	Session(id string) (*registry.Session, bool)
	// Override is that of a key, nil when there is none.
	Override(registry.InstanceKey) *registry.Override
	// StandingDrains are the rules of all namespaces.
	StandingDrains() standing.Rules
	// Events are those of the timeline that a query selects, the newest first.
	Events(timeline.Query) []*timeline.Event
	// IsMirror reports whether the instances of a namespace belong to another cluster.
	IsMirror(namespace string) bool
	// ClusterID is "" until the cluster has one.
	ClusterID() string
	// Applied is the Raft index up to which this node's state goes.
	Applied() uint64
	// WaitApplied returns when Applied has reached index, or ErrTimeout with ctx.
	WaitApplied(ctx context.Context, index uint64) error
}

// Writer commits commands. Propose returns once the command is applied on this node;
// a refusal comes back as the error, a *registry.Error. It bounds its own waiting, and returns
// early when ctx ends.
type Writer interface {
	Propose(ctx context.Context, c command.Command) (command.Result, error)
}

// Beater takes beats. The strings of a Beat may share memory with the request: an
// implementation that keeps them longer than the call clones them. Beat bounds its
// own waiting and returns early when ctx ends.
type Beater interface {
	Beat(ctx context.Context, b liveness.Beat) (liveness.BeatReply, error)
}

// Cluster tells where this node stands in its cluster. All methods are safe for
// concurrent use; only ReadIndex blocks.
type Cluster interface {
	// Leader is the present leader, "" when none is known; self tells whether this
	// node is it. It is called for every answer and must be cheap.
	Leader() (id string, term uint64, self bool)
	// NodeID is the id of this node.
	NodeID() string
	// Ready is nil while the node has caught up with the cluster.
	Ready() error
	// LagMs is how far this node is behind the leader, in milliseconds.
	LagMs() int64
	// ReadIndex is the index that a read that starts now must have seen to be
	// linearizable.
	ReadIndex(ctx context.Context) (uint64, error)
	// Members are all nodes of the cluster.
	Members() []report.Member
}

// Pusher tells clients of changes by UDP. All methods are safe for concurrent use;
// Subscribers and Counts wait for other nodes, as long as ctx at most.
type Pusher interface {
	// Subscribe adds a subscriber or renews it and tells whether it will be pushed to.
	// told is the service as the answer shows it, nil for an unknown one.
	Subscribe(s notify.Subscriber, told *registry.Service) bool
	// Subscribers are those that a query asks for, in order; of this node or of all.
	Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber
	// Counts are the pushes of all nodes; reset sets them to zero after reading.
	Counts(ctx context.Context, reset bool) notify.PushCounts
}

// WatchStream is one watch, for one goroutine.
type WatchStream = watch.Stream

// Options configure a Server. Only Audit, HasPeers and Tracer may be nil. DefaultOptions has the limits.
type Options struct {
	// Reader, Writer, Beater and Cluster are the node that is shown.
	Reader  Reader
	Writer  Writer
	Beater  Beater
	Cluster Cluster
	// Pusher and Watcher tell clients of changes.
	Pusher  Pusher
	Watcher watch.Watcher

	// Consumers is told which lists pollers and watches get. While CutOff reports that this node
	// has long been without a leader, Java's subscribers that have a list get none from it, and long polls are sent away.
	Consumers *consumers.Memory
	CutOff    func() bool
	// Mistakes is told of the applications that are refused.
	Mistakes *mistakes.Log

	// Connections lists gRPC connections, sorted by id. It may wait for other nodes.
	Connections func(context.Context, report.ConnectionQuery) []report.Connection

	// Balancer serves Nacos' loader routes.
	Balancer loader.Balancer

	// Configs serves the routes of configurations, MCP servers and agents.
	Configs ConfigOptions

	// Native are the endpoints of /api/v1, except for status, watch and those of Configs.
	Native []rest.Endpoint
	// Audit is Record of the audit.Recorder that is the Writer; nil without an audit log.
	Audit func(ctx context.Context, action, target string, before, after any, err error)

	// Condition decides whether clients are served.
	Condition func() roster.Condition
	// Salvageable reports whether a node that serves nobody may respond to native reads that
	// have the header X-Rollcall-Salvage.
	Salvageable func() bool
	// AwaitCurrent is called before each read. It may hold the read back for a moment
	// while this node catches up.
	AwaitCurrent func(context.Context)

	// ContextPath is the URL path under which Nacos' routes are served. Empty means "/nacos", and "/" none.
	// Metrics name a route under /nacos regardless.
	ContextPath string

	// HasPeers, unless nil, reports whether clients can turn to other nodes. Java clients are then advised not to
	// keep connections.
	HasPeers func() bool

	// V1Compat2 makes the v1 routes and UDP pushes behave as those of Nacos 2, not 1.4.
	V1Compat2 bool

	// Tracer is nil when tracing is off.
	Tracer *tracing.Tracer

	// Status tells how this node is.
	Status func() report.NodeStatus
	// Questions adds the open ones to the status.
	Questions func() []apiv1.Question

	// LastBeats are when leases were last renewed, in milliseconds since 1970 and 0 where that
	// cannot be told. It may wait for other nodes.
	LastBeats func(context.Context, []registry.LeaseRef) []int64
	// ProbeTimes are how long the probes of a service take, by cluster; otherwise as LastBeats.
	ProbeTimes func(context.Context, registry.ServiceKey) map[string]report.ProbeTimes

	// Auth authenticates callers.
	Auth *auth.Authority
	// Anonymous says what a caller may do without a login. A browser must also use one of Names for that.
	Anonymous anonymous.Rule
	Names     anonymous.Names
	// GuardNacosAdmin makes all routes under /v3/admin administration.
	GuardNacosAdmin bool
	// StrictPasswordChange makes the Nacos routes ask for the present password when callers
	// change their own.
	StrictPasswordChange bool
	// Proxies are the peers whose X-Forwarded-For tells where a caller is, for slowing those
	// who guess passwords; the zero value trusts nobody.
	Proxies auth.Proxies

	// Logger gets one line for each failure of ours; requests appear at debug only,
	// one in AccessLogEvery.
	Logger hclog.Logger
	// Metrics is where the Server registers its metrics and what /metrics shows.
	Metrics *prometheus.Registry

	// ReadTimeout bounds how long a read waits that asks for an index or for
	// linearizability.
	ReadTimeout time.Duration
	// MaxBody bounds a request's body in bytes.
	MaxBody int64
	// Memory is the node's pool, from which requests reserve what their bodies and responses take.
	Memory *inflight.Pool
	// MaxHeader bounds a request's header in bytes.
	MaxHeader int
	// HeaderTimeout, RequestTimeout, AnswerTimeout and IdleTimeout bound how long a
	// client may take to send a header, to send a whole request, to take an answer,
	// and to stay connected without a request.
	HeaderTimeout, RequestTimeout, AnswerTimeout, IdleTimeout time.Duration
	// Heartbeat is how often a stream of events that has nothing to tell sends a comment.
	Heartbeat time.Duration
	// ListCacheBytes bounds the memory of rendered instance lists; a large registry gets more,
	// see listCacheLimit.
	ListCacheBytes int64
	// ListCacheMaxBytes bounds what a large registry gets; 0 means no bound.
	ListCacheMaxBytes int64
	// AccessLogEvery is the n of "one request in n is logged at debug"; 0 logs none.
	AccessLogEvery uint64
}

// DefaultOptions are the limits of a production node, without its collaborators.
func DefaultOptions() Options {
	return Options{
		Logger:         hclog.NewNullLogger(),
		ReadTimeout:    3 * time.Second,
		MaxBody:        1 << 20,
		MaxHeader:      64 << 10,
		HeaderTimeout:  10 * time.Second,
		RequestTimeout: 30 * time.Second,
		AnswerTimeout:  60 * time.Second,
		IdleTimeout:    120 * time.Second,
		Heartbeat:      15 * time.Second,
		ListCacheBytes: 64 << 20,
		AccessLogEvery: 100,
	}
}

// validate returns all that is wrong, joined.
func (o Options) validate() error {
	var errs []error
	need := func(ok bool, text string) {
		if !ok {
			errs = append(errs, errors.New(text))
		}
	}
	need(o.Reader != nil, "no Reader")
	need(o.Writer != nil, "no Writer")
	need(o.Beater != nil, "no Beater")
	need(o.Cluster != nil, "no Cluster")
	need(o.Anonymous != nil, "no Anonymous")
	need(o.Pusher != nil && o.Watcher != nil && o.Consumers != nil && o.Mistakes != nil, "no Pusher, Watcher, Consumers or Mistakes")
	need(o.Connections != nil && o.Balancer != nil && o.LastBeats != nil && o.ProbeTimes != nil, "no Connections, Balancer, LastBeats or ProbeTimes")
	need(o.Condition != nil && o.CutOff != nil && o.Salvageable != nil && o.AwaitCurrent != nil, "no Condition, CutOff, Salvageable or AwaitCurrent")
	need(o.Status != nil && o.Questions != nil && o.Auth != nil && o.Metrics != nil, "no Status, Questions, Auth or Metrics")
	need(o.Configs.Service != nil && o.Configs.Roster != nil && o.Configs.LentTo != nil && o.Configs.MaxPolls > 0, "Configs are incomplete")
	need(o.Logger != nil, "no Logger")
	need(o.ReadTimeout > 0, "ReadTimeout must be positive")
	need(o.Memory != nil, "no Memory")
	need(o.MaxBody > 0 && o.MaxHeader > 0, "MaxBody and MaxHeader must be positive")
	need(o.HeaderTimeout > 0 && o.RequestTimeout > 0 && o.AnswerTimeout > 0 && o.IdleTimeout > 0,
		"HeaderTimeout, RequestTimeout, AnswerTimeout and IdleTimeout must be positive")
	need(o.Heartbeat > 0, "Heartbeat must be positive")
	need(o.ListCacheBytes >= 0, "ListCacheBytes must not be negative")
	return errors.Join(errs...)
}

// listCacheLimit leaves room for about one view of every service. HTTP clients poll all services
// in turn, so a smaller cache would miss nearly every time.
func (o *Options) listCacheLimit() int64 {
	const perInstance = 512
	_, instances := o.Reader.Counts()
	wanted := int64(instances) * perInstance
	if o.ListCacheMaxBytes > 0 {
		wanted = min(wanted, o.ListCacheMaxBytes)
	}
	return max(o.ListCacheBytes, wanted)
}
