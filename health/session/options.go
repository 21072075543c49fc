package session

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/health/propose"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// State is what is read of this node's applied state. Its methods do not block.
type State interface {
	// SessionNodes are the starts of nodes that hold sessions, and how many each.
	SessionNodes() []registry.SessionNode
	// SessionsOf are sessions of one start of a node, at most limit.
	SessionsOf(node string, epoch uint64, limit int) []registry.SessionRef
	// Session is a session by its connection id, and whether it is there.
	Session(id string) (s *registry.Session, found bool)
	// Replaced tells whether a session has instances, but none of them is listed by its own registration.
	Replaced(id string) bool
	// Challenges are the claims that wait for the leader's verdict.
	Challenges() []registry.Challenge
}

// Cluster is the way to the log, to the leader and to the other nodes.
type Cluster interface {
	propose.Log
	// Propose takes a command from any node and returns once it is applied here.
	Propose(ctx context.Context, c command.Command) (command.Result, error)
	// RenewSessions passes a renewal to Manager.HandleRenewal on the present leader. It blocks
	// until the answer is there or ctx ends; after an error the renewal may have counted.
	RenewSessions(ctx context.Context, r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error)
	// LeaderKnown asks the other nodes, until ctx ends at most, whether one of them follows a
	// leader, or is one.
	LeaderKnown(ctx context.Context) bool
}

// Connections are this node's client connections. Its methods do not block.
type Connections interface {
	// Exceptions are the ids of sessions that this node holds no more and whose close is not
	// in the log yet.
	Exceptions() []string
	// Fence tells that this node's sessions run out while others can serve: clients are to
	// be sent away within seconds and new ones refused, until it is called with false.
	Fence(on bool)
	// Shed sends the present clients away within seconds and refuses nobody.
	Shed()
	// StopShedding keeps the connections that Shed has not closed yet.
	StopShedding()
	// Connected is the number of connections.
	Connected() int
}

// Admission is the door through which clients come to this node.
type Admission interface {
	// HoldsBack reports whether clients have lately had to wait there. It does not block.
	HoldsBack() bool
}

// Options make a Manager.
type Options struct {
	// Node is this node's id, Epoch that of its start.
	Node    string
	Epoch   uint64
	State   State
	Cluster Cluster
	// Connections is nil on a node that takes none.
	Connections Connections
	// Admission may be nil. While any node holds clients back, sessions last up to a minute beyond the TTL.
	Admission Admission
	// Ready tells whether this node is ready for clients. It does not block.
	Ready  func() bool
	Logger hclog.Logger
	// Registerer takes the metrics; nil keeps them unregistered.
	Registerer prometheus.Registerer

	// TTL is for how long a node may be silent before its sessions are closed, MinTTL to MaxTTL.
	TTL time.Duration
	// ScanInterval is the time between two looks of the leader at all nodes.
	ScanInterval time.Duration
	// Now is a monotonic clock.
	Now func() time.Duration
}

// Bounds of the TTL. Below, a node could not send its publishers elsewhere in time; above, the
// dead are listed longer than anybody wants.
const (
	MinTTL     = 10 * time.Second
	MaxTTL     = 10 * time.Minute
	DefaultTTL = 30 * time.Second
)

// DefaultOptions holds the defaults of everything but Node, Epoch, State, Cluster and Ready.
func DefaultOptions() Options {
	start := time.Now()
	return Options{
		Logger: hclog.NewNullLogger(), TTL: DefaultTTL, ScanInterval: 500 * time.Millisecond,
		Now: func() time.Duration { return time.Since(start) },
	}
}

// validate reports every option that cannot work, joined.
func (o Options) validate() error {
	var bad []error
	if o.Node == "" || o.Epoch == 0 {
		bad = append(bad, errors.New("health/session: Node and Epoch must be given"))
	}
	if o.State == nil || o.Cluster == nil || o.Ready == nil {
		bad = append(bad, errors.New("health/session: State, Cluster and Ready must be given"))
	}
	if o.Logger == nil || o.Now == nil {
		bad = append(bad, errors.New("health/session: Logger and Now must be given: start from DefaultOptions"))
	}
	if o.TTL < MinTTL || o.TTL > MaxTTL {
		bad = append(bad, fmt.Errorf("health/session: TTL %s: must be from %s to %s", o.TTL, MinTTL, MaxTTL))
	}
	if o.ScanInterval < 10*time.Millisecond || o.ScanInterval > time.Minute {
		bad = append(bad, fmt.Errorf("health/session: scan interval %s: must be from 10ms to 1m0s", o.ScanInterval))
	}
	return errors.Join(bad...)
}

// grace is what leaders give a node that they took over silent, whatever its age, once in a
// silence.
func (o Options) grace() time.Duration { return min(10*time.Second, o.TTL/3) }

// fenceAfter is for how long renewals fail before this node fences itself: with the seconds
// in which connections are closed and those in which clients come back elsewhere it is
// less than the TTL. A longer time without service is an outage: clients must reconnect, and get the whole TTL again.
func (o Options) fenceAfter() time.Duration { return min(8*time.Second, o.TTL/3) }
