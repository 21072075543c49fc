package conn

import (
	"runtime"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/grpcapi/render"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// State is the applied state of this node. Services that it returns are immutable.
type State interface {
	// Service is the service of a key, nil when there is none.
	Service(registry.ServiceKey) *registry.Service
	// DeletedStamp is the highest change stamp of a service that was deleted.
	DeletedStamp() int64
	// LastTime is the time of the last entry applied, in milliseconds since 1970.
	LastTime() int64
	Members() roster.Roster
	// Accounts returns a new value after each change of the accounts.
	Accounts() *account.Accounts
}

// Pushes says when the subscribers of a service are due.
type Pushes interface {
	// Follow has due called whenever the service's subscribers are to be told of it, until cancel is called. since is
	// the time of the oldest change that they may not have seen, and leeway is the least of all such
	// changes. due must not block. It may be called once more while cancel runs.
	Follow(key registry.ServiceKey, due func(since time.Time, leeway notify.Leeway)) (cancel func())
	// Current reports whether this node may push changes now. A push that had to wait goes on waiting while it is false.
	Current() bool
}

// Options configure a Table. State, Pushes, Lists, Node and Epoch are required; for the
// rest see DefaultOptions.
type Options struct {
	State  State
	Pushes Pushes
	Lists  *render.Cache
	// Node and Epoch are part of each connection's id.
	Node  string
	Epoch uint64
	// Opened is called when a connection has told who it is, before its client hears of it;
	// Ended once for each of these, when it ended. Both must not block.
	Opened func(c *Conn)
	Ended  func(c *Conn, why Reason)
	// Publishes, unless nil, tells whether a connection holds instances. It must not block.
	Publishes func(c *Conn) bool
	// Consumers, unless nil, remembers refused subscriptions, and those of a connection that ends if Stays
	// says that its client may still use their lists. Stays is called once, before Ended, and must not block or close.
	Consumers *consumers.Memory
	Stays     func(c *Conn, why Reason) bool
	// Load, unless nil, lets pushes that only add instances, or add nothing, wait while the node is busy, for 10 s at most.
	Load Load
	// Memory bounds messages and subscriptions; the zero value does not.
	Memory inflight.Allowance

	Logger  hclog.Logger
	Metrics prometheus.Registerer

	// AckTimeout is how long an acknowledgement is waited for. Then the present list is
	// sent again, after RetryFirst, and for each further silence after twice the time, up to
	// RetryMost.
	AckTimeout, RetryFirst, RetryMost time.Duration
	// PushBudget is how many bytes a second the services share for their pushes; 0 means
	// DefaultPushBudget.
	PushBudget int64
	// IdleAfter is the silence after which a client is asked whether it is there, and
	// DetectTimeout how long its answer is waited for. Nothing is asked in the first Quiet
	// of a connection: Java takes what comes then for its connection before.
	IdleAfter, DetectTimeout, Quiet time.Duration
	// SetupTimeout is how long a connection may stay without a stream.
	SetupTimeout time.Duration
	// BlockedAfter ends a connection whose client has not taken what was sent for so long.
	BlockedAfter time.Duration
	// SweepInterval is how often all of this is looked at.
	SweepInterval time.Duration
	// MaxSubscriptions bounds what one connection subscribes to, MaxAnonymous how many
	// connections stay that have never shown an account when accounts are asked for.
	MaxSubscriptions, MaxAnonymous int
}

// DefaultPushBudget is 24 MiB a second for each core that the process may use, and for two at least.
func DefaultPushBudget() int64 { return 24 << 20 * int64(max(runtime.GOMAXPROCS(0), 2)) }

// DefaultOptions are the limits of a production node, without its collaborators.
func DefaultOptions() Options {
	return Options{
		Logger:     hclog.NewNullLogger(),
		Opened:     func(*Conn) {},
		Ended:      func(*Conn, Reason) {},
		AckTimeout: 5 * time.Second, RetryFirst: time.Second, RetryMost: 30 * time.Second,
		IdleAfter: 15 * time.Second, DetectTimeout: 12 * time.Second, Quiet: time.Second,
		SetupTimeout: 30 * time.Second, BlockedAfter: 30 * time.Second, SweepInterval: 250 * time.Millisecond,
		MaxSubscriptions: 10_000, MaxAnonymous: 5_000,
	}
}
