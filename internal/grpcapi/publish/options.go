package publish

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// State is the applied state of this node.
type State interface {
	anycluster.State
	// Session is the record of a connection that publishes, and whether there is one.
	Session(id string) (*registry.Session, bool)
	// SessionsOf are the sessions of one start of a node; at most limit, all when it is 0.
	SessionsOf(node string, epoch uint64, limit int) []registry.SessionRef
	// WaitApplied blocks until this node has applied the index, or ctx ends.
	WaitApplied(ctx context.Context, index uint64) error
	// Applied is the index of the last entry applied, and LastTime its time in milliseconds since 1970.
	Applied() uint64
	LastTime() int64
	// Returning is the part of a set that a client had before it reconnected, in the form that was accepted.
	Returning(*registry.SessionInfo, registry.ServiceKey, []registry.Spec) []registry.Spec
	// WaitingClaims counts the claims on a key that wait behind the one that is listed.
	WaitingClaims(registry.InstanceKey) int
	// HidesOldClaims reports whether a session covers challenged claims of its client's earlier connections.
	HidesOldClaims(session string) bool
}

// Writer commits commands. Propose returns once the command is applied on this node; a
// refusal comes back as the error. It blocks until ctx ends at most.
type Writer interface {
	Propose(ctx context.Context, c command.Command) (command.Result, error)
	// ReadIndex is an index that covers every write acknowledged before the call. It asks the leader.
	ReadIndex(ctx context.Context) (uint64, error)
}

// Options configure a Manager. State, Writer, Node, Epoch, IndexAt and Lag are required; for the
// rest see DefaultOptions.
type Options struct {
	State  State
	Writer Writer
	Node   string
	Epoch  uint64
	// Closed is told of a session that the cluster closed: its connection is to be ended. It
	// must not block.
	Closed func(id string)
	// IndexAt finds the exact index of a command.Call that Apply has refused.
	IndexAt func(ctx context.Context, moment time.Time) uint64
	// Lag is how old State may be.
	Lag func() time.Duration
	// Memory bounds the sets that wait for their commit; nil does not.
	Memory *inflight.Pool

	Logger  hclog.Logger
	Metrics prometheus.Registerer

	// Hold is how long a publish waits for its commit before the caller is told that it
	// failed for now. The reconciler goes on.
	Hold time.Duration
	// CommandTimeout bounds one command.
	CommandTimeout time.Duration
	// RetryFirst is the pause after a failure; it doubles up to RetryMost.
	RetryFirst, RetryMost time.Duration
	// AtOnce bounds the commands of this node that are in flight.
	AtOnce int
	// CloseDelay is for how long closes are gathered into one command.
	CloseDelay time.Duration
}

// DefaultOptions are the settings of a production node, without its collaborators.
func DefaultOptions() Options {
	return Options{
		Closed: func(string) {}, Logger: hclog.NewNullLogger(),
		Hold: 2500 * time.Millisecond, CommandTimeout: 3 * time.Second,
		RetryFirst: 100 * time.Millisecond, RetryMost: 2 * time.Second,
		Memory: inflight.New(40<<20, 0).Requests, AtOnce: 512, CloseDelay: 20 * time.Millisecond,
	}
}
