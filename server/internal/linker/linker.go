// Package linker is a node's part in links between clusters. Every node lends namespaces and carries waits across; the leader
// keeps the mirrors. internal/link/DESIGN.md has the reasons. No goroutine outlives Run.
package linker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/hostdial"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// State is this node's replicated state.
type State interface {
	ClusterID() string
	Service(registry.ServiceKey) *registry.Service
	ServicesAt(namespace string) ([]*registry.Service, uint64)
	Applied() uint64
	IndexOffset() uint64
	WaitApplied(ctx context.Context, index uint64) error
}

// Records is the part of the state that says where lists come from and go to.
type Records interface {
	mirror.Reader
	fallback.Reader
}

// Node is this node in its cluster.
type Node interface {
	ID() string
	Members() []report.Member
	Ready() error
	QueryPeers(ctx context.Context, topic string, question []byte) map[string][]byte
	Propose(context.Context, command.Command) (command.Result, error)
	ProposeAsLeader(ctx context.Context, term uint64, c command.Command) (command.Result, error)
}

// Members transfers the leadership.
type Members interface {
	Change(ctx context.Context, c roster.Change) (roster.Plan, error)
}

// Events are the last changes of instances that this node has applied; see push.Watches.
type Events interface {
	ChangesIn(namespace string, after uint64) (events []notify.ServiceEvent, upTo uint64, complete bool)
	LastChangeIn(namespace string) uint64
}

// Limits says what a mirror holds and how far it may grow; see admission.Gate.
type Limits interface {
	MirrorRoom(namespace string) usage.MirrorRoom
	MirrorExcess() (wanted, required int64)
}

// Options configure a Linker. All are required.
type Options struct {
	// Settings are those of the start.
	Settings link.Settings
	State    State
	Records  Records
	Node     Node
	Members  Members
	Events   Events
	Limits   Limits
	// ComeBack is how long clients may need to find a node again.
	ComeBack time.Duration
	// Now is the wall clock.
	Now func() time.Time
	Log hclog.Logger
}

// Linker is safe for concurrent use.
type Linker struct {
	opts      Options
	dialer    *hostdial.Dialer
	edition   atomic.Pointer[edition]
	borrowers map[string]*borrower
	crossings atomic.Int32
	loans     loanClock
	arrivals  arrivals
	serving   atomic.Pointer[serving]
	// handedOver is when this node last gave the leadership away. Only the job of a term uses it.
	handedOver time.Time

	// reloading orders the readers of the links file, and guards refused, which is its last problem.
	reloading sync.Mutex
	refused   string
}

// New makes a Linker for valid settings that have been loaded.
func New(o Options) *Linker {
	l := &Linker{opts: o, dialer: o.Settings.NewDialer(o.Log), borrowers: map[string]*borrower{}, loans: loanClock{seen: map[mirror.Loan]time.Time{}}}
	l.edition.Store(newEdition(o.Settings, o.Settings.Peers(l.dialer), false))
	for _, p := range l.peers() {
		l.borrowers[p.Name] = newBorrower()
	}
	return l
}

// wanted are the mirrors of this node's settings, as their records begin.
func (l *Linker) wanted() (all mirror.Mirrors) {
	for _, p := range l.peers() {
		for _, m := range p.Mirror {
			all = mirror.With(all, mirror.Mirror{Namespace: m.To, Link: p.Name, Source: m.From, TTLMs: p.MirrorTTL().Milliseconds(), Stale: true})
		}
	}
	return all
}

// admit refuses a request of another cluster, whose id is caller.
func (l *Linker) admit(name, caller string) error {
	switch own := l.opts.State.ClusterID(); {
	case own == "": // the other cluster knows this refusal by its last four words
		return registry.ErrUnsupported.Because("the cluster is still forming, and has no links yet")
	case caller == own:
		return registry.ErrInvalid.Because(link.Itself)
	case l.peer(name) == nil:
		return registry.Invalid("link", name, "is not in the settings of that server: add it, under the same name in both clusters")
	}
	return nil
}

func millis(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }
