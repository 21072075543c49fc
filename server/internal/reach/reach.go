// Package reach finds out how far changes have reached: it asks all members what their consumers hold, and says when
// that picture is incomplete. Its goroutines are those of Reach.Run, Reach.Review and Reach.CountProblems.
package reach

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// Topic is the peer query that Answer serves.
	Topic = "consumers"
	// maxListed and maxBytes bound the consumers in one node's response; the second counts their texts.
	maxListed, maxBytes = 20_000, 4 << 20
	// peerTimeout bounds the wait for the other members.
	peerTimeout = 2 * time.Second
	// sweepEvery is how many looks at the members there are to one sweep of the memory.
	lookInterval, sweepEvery = time.Second, 5
)

// Node is this node in its cluster. Only the methods with a context block.
type Node interface {
	ID() string
	Members() []report.Member
	Condition() roster.Condition
	Ready() error
	QueryPeers(ctx context.Context, topic string, question []byte) map[string][]byte
	ReadIndex(ctx context.Context) (uint64, error)
}

// State is this node's replicated state.
type State interface {
	topology.State
	Members() roster.Roster
	ReadOutbox(func(*outbox.Outbox))
	Failures() []outbox.Failure
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
}

// Port is this node's gRPC port.
type Port interface {
	// Consumers calls visit, which must not block, for each subscription that a query selects.
	Consumers(q *consumers.Query, visit func(consumers.Consumer))
	// ConsumersOf does so for the connections that it admits by an identity without a service. Both functions may block.
	ConsumersOf(admits func(*consumers.Identity) bool, q *consumers.Query, visit func(consumers.Consumer))
	// Subjects lists what its clients subscribe to.
	Subjects() []consumers.Subject
	// Naming calls visit for each connection that can subscribe and was opened from a time on.
	Naming(since int64, visit func(opened consumers.Sign))
	// FromDisk calls visit for those of any age whose SDK may use lists from its disk. An unknown namespace is "".
	FromDisk(visit func(connection, namespace string))
}

// Changes are the last ones that this node has applied.
type Changes interface {
	History(*registry.Service) *consumers.History
}

// Options configure a Reach.
type Options struct {
	Node      Node
	State     State
	Timeline  problems.Timeline
	Changes   Changes
	Standing  standing.Source
	Fallbacks fallback.Reader
	Mirrors   mirror.Reader
	Memory    *consumers.Memory
	// WallClock is the node's own, even if it is wrong.
	WallClock func() time.Time
	// Now is the cluster's time, and Leads reports whether this node is the leader.
	Now   func() time.Time
	Leads func() bool
	// Port is nil without gRPC.
	Port Port
	// Claims lists those of this node's connections on addresses that several claim.
	Claims func() []mistakes.Claim
	// Incarnation is that of this node's data directory, and Restarted says that it has run on it before.
	Incarnation string
	Restarted   bool
	// CutOff reports whether this node turns away the pollers that it knows, which it then keeps.
	CutOff func() bool
	// IsProxy reports whether a host is a trusted proxy.
	IsProxy func(host string) bool
	// ComeBack is how long clients may need to find another node.
	ComeBack time.Duration
	// Returning, unless nil, reports whether a fleet is still coming back, which may take longer than that. It does not block.
	Returning func() bool
}

// Reach is safe for concurrent use.
type Reach struct {
	opts      Options
	absences  *absences
	waiters   waiters
	suspended suspended
	providers providers
	bridges   bridges
	lost      lostMembers
	// everyone is the census of all clients, and suspects that of those which may have a problem.
	everyone, suspects sharedCensus
	gauge              problemGauge
}

// New makes a Reach for a node that is about to start.
func New(o Options) *Reach { return &Reach{opts: o, absences: newAbsences(o)} }

// Run watches the members and frees memory until ctx ends, and returns its error.
func (r *Reach) Run(ctx context.Context) error {
	for round := 1; clock.Sleep(ctx, lookInterval); round++ {
		r.absences.look()
		if round%sweepEvery == 0 && !r.opts.CutOff() && !r.absences.resuming() {
			r.opts.Memory.Sweep()
		}
		r.everyone.release()
		r.suspects.release()
		r.providers.release()
	}
	return ctx.Err()
}
