package grpcapi

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/config/airegistry"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
)

// State is the applied state of this node. What it returns is immutable.
type State interface {
	publish.State
	conn.State
	fuzzy.State
	airegistry.Services
	// SessionNodes are the starts of nodes that hold sessions.
	SessionNodes() []registry.SessionNode
}

// Access tells what a caller may do. An error is what the caller is told.
// The methods are called for each call and must be cheap. Only those with a context may block.
type Access interface {
	// Service asks for one service, to read or to write it.
	Service(p account.Proof, key registry.ServiceKey, write bool) (account.Grant, error)
	// Namespace asks to read a whole namespace.
	Namespace(p account.Proof, namespace string) (account.Grant, error)
	// Caller authenticates a call that names any number of resources.
	Caller(p account.Proof) (account.Caller, error)
	// WritesAny is nil if the caller may write some configuration, or else some service. A large write is refused
	// before it is parsed if its caller may write nothing of the kind.
	WritesAny(p account.Proof, configs bool) error
	// Password judges the headers username and password, which a client that never logs in, such as nginx's module, sends
	// with each call. One that was accepted before must be cheap. earlier is whom a password last authenticated on the
	// connection, or nil. The error says that the node cannot tell now.
	Password(ctx context.Context, user, password, address string, earlier account.Caller) (account.Verdict, error)
	// AwaitKey blocks while a token may be of a signing key that this node has yet to learn.
	AwaitKey(ctx context.Context, token string) error
}

// Options configure a Server. The fields from State to Access are required, and so are Node and Epoch;
// for the rest see DefaultOptions.
type Options struct {
	State  State
	Writer publish.Writer
	Pushes conn.Pushes
	// Leaving reports that the node is about to be removed. It then takes no new connections.
	Leaving func() bool
	// Condition decides whether calls are served or answered 300, so that clients take another
	// node.
	Condition func() roster.Condition
	// AwaitCurrent is called before each read. It may hold the read back for a moment
	// while this node catches up.
	AwaitCurrent func(context.Context)
	// CutOff is when this node was last out of touch with the cluster. Its clients may have lost it too.
	CutOff func() time.Time
	// Anonymous says who needs no login, and Access judges all other callers.
	Anonymous anonymous.Rule
	Access    Access
	// Mistakes, unless nil, is told of the clients that Access refuses.
	Mistakes *mistakes.Log
	// Configs serves configurations, and writes them through Writer. If it is nil their requests are
	// of unknown types.
	Configs *configservice.Service
	// Memory bounds what clients may make the node hold; the node shares it with its other ports. The zero
	// value means what a node with 4 GiB has.
	Memory inflight.Allowance
	// Node is the id of this node, Epoch the time of its start in milliseconds, never the
	// same twice.
	Node  string
	Epoch uint64

	// Addr is what the server listens on, host:port.
	Addr string
	// Listen opens Addr.
	Listen func(network, address string) (net.Listener, error)
	// TLS turns TLS on when it names files; plain text goes on beside it unless Strict.
	TLS    tlsconf.Files
	Strict bool
	// MaxConnections bounds the connections; one more is closed at once. AcceptRate is how
	// many are let in a second, fewer on a busy node; the others wait, in a storm for at most 6 s.
	MaxConnections int
	AcceptRate     float64
	// NoPythonNegotiation withholds the negotiation of abilities from the Python SDK, which then has no MCP servers and agents.
	NoPythonNegotiation bool
	// SetupWait is how long a call waits for its connection's stream.
	SetupWait time.Duration
	// PingTimeout is how long a client has to respond to an HTTP/2 ping; 0 means the default. See
	// TolerateClientPause.
	PingTimeout time.Duration
	// DrainRate is how many connections are closed a second when the node stops or is
	// fenced, at least; FenceSpread the time over which a fenced node closes them all.
	DrainRate   int
	FenceSpread time.Duration
	// ListCacheBytes bounds the memory of rendered lists.
	ListCacheBytes int64
	// MaxListBytes bounds a message that carries a list; 0 means DefaultMaxListBytes.
	MaxListBytes int

	// ProxyHints hears of proxies that are set up wrongly.
	ProxyHints *proxyhint.Log
	Logger     hclog.Logger
	Metrics    prometheus.Registerer

	// Conn, Publish and Fuzzy hold the parts' times and limits; their collaborators are
	// filled in by New.
	Conn    conn.Options
	Publish publish.Options
	Fuzzy   fuzzy.Options
}

// DefaultMaxListBytes is the largest message that the Java and Go SDKs accept by default.
const DefaultMaxListBytes = 10 << 20

const defaultRequestMemory, defaultSubscriptionMemory = 683 << 20, 512 << 20

// DefaultOptions are the settings of a production node, without its collaborators.
func DefaultOptions() Options {
	o := Options{
		Addr: ":9848", Listen: net.Listen, MaxConnections: 20_000, AcceptRate: 2_000, SetupWait: time.Second,
		DrainRate: 200, FenceSpread: 3 * time.Second, ListCacheBytes: 64 << 20,
		Logger: hclog.NewNullLogger(), ProxyHints: new(proxyhint.Recent).Log("gRPC", hclog.NewNullLogger()),
		Conn: conn.DefaultOptions(), Publish: publish.DefaultOptions(), Fuzzy: fuzzy.DefaultOptions(),
	}
	o.TolerateClientPause(DefaultClientPause)
	return o
}

// validate returns all that is wrong, joined.
func (o Options) validate() error {
	var errs []error
	need := func(ok bool, text string) {
		if !ok {
			errs = append(errs, errors.New(text))
		}
	}
	need(o.State != nil, "no State")
	need(o.Writer != nil, "no Writer")
	need(o.Pushes != nil, "no Pushes")
	need(o.Leaving != nil && o.Condition != nil, "no Leaving or no Condition")
	need(o.AwaitCurrent != nil && o.CutOff != nil, "no AwaitCurrent or no CutOff")
	need(o.Anonymous != nil && o.Access != nil, "no Anonymous or no Access")
	need(o.Publish.IndexAt != nil && o.Publish.Lag != nil, "no Publish.IndexAt or no Publish.Lag")
	need(o.Listen != nil, "no Listen")
	need(o.Logger != nil, "no Logger")
	need(o.Node != "" && o.Epoch > 0, "Node and Epoch must be set")
	need(o.MaxConnections > 0 && o.AcceptRate > 0 && o.DrainRate > 0, "MaxConnections, AcceptRate and DrainRate must be positive")
	need(o.SetupWait > 0 && o.FenceSpread >= 0 && o.ListCacheBytes >= 0, "SetupWait must be positive, FenceSpread and ListCacheBytes not negative")
	need(o.MaxListBytes >= 0 && o.Conn.PushBudget >= 0, "MaxListBytes and Conn.PushBudget must not be negative")
	return errors.Join(errs...)
}
