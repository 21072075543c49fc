// Package membership keeps the member records and Raft's configuration in step. The leader's
// Manager makes every change, one at a time: it writes the record first and then changes the
// configuration, so that the next leader can finish what it began. The Managers of the other
// nodes forward requests to it.
package membership

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

const (
	membershipTick = 200 * time.Millisecond
	// configTimeout bounds the wait for a change of the configuration to start.
	configTimeout = 2 * time.Second
)

// State is what membership reads of the replicated state.
type State interface {
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
	ClusterID() string
	FeatureLevel() uint32
	Members() roster.Roster
}

// Options make a Manager. All but DeadAfter are needed.
type Options struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    *transport.Peers
	Mux      *mux.Mux
	State    State
	// Progress is this node's own answer to the question how it is. LastProgress is another
	// node's newest answer and its time, nil and zero without one.
	Progress     func() *peerpb.ProgressResponse
	LastProgress func(id string) (*peerpb.ProgressResponse, time.Time)
	// Propose takes a command into the log while this node leads in term.
	Propose func(ctx context.Context, term uint64, cmd command.Command) (command.Result, error)
	// Transfer hands the leadership to a voter.
	Transfer func(ctx context.Context, to *raft.Server) error
	// DeadAfter is the silence after which a member is cleaned up; 0 means never.
	DeadAfter time.Duration
	Log       hclog.Logger
}

// Manager changes records and configuration while this node leads. Its methods are safe for
// concurrent use.
type Manager struct {
	opts  Options
	tasks chan func(context.Context, *leader)
}

// New makes a manager.
func New(opts Options) *Manager {
	return &Manager{opts: opts, tasks: make(chan func(context.Context, *leader))}
}

// leader is the manager's state for one term. Only the goroutine of Run uses it.
type leader struct {
	*Options
	raft  *raft.Raft
	term  uint64
	began time.Time
	// looks counts how often in a row each learner was found caught up.
	looks map[raft.ServerID]int
}

// Run is leader work and the only place that changes the configuration: Raft has no usable
// compare-and-set for it. It returns when ctx ends.
func (m *Manager) Run(ctx context.Context, term uint64) {
	l := &leader{
		Options: &m.opts, raft: m.opts.Local.Raft(), term: term, began: time.Now(), looks: map[raft.ServerID]int{},
	}
	l.healOwnAddress()
	tick := time.NewTicker(membershipTick)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case task := <-m.tasks:
			task(ctx, l)
		case <-tick.C:
			if err := l.reconcile(ctx); err != nil && ctx.Err() == nil {
				l.Log.Warn("membership change failed and will be retried", "err", err)
			}
		}
	}
}

// Reconcile brings the records up to date now and not at the next tick. It blocks until that
// is done or ctx ends; on a node that does not lead the error is an ErrNotLeader.
func (m *Manager) Reconcile(ctx context.Context) error {
	failure, err := serially(ctx, m, func(ctx context.Context, l *leader) error { return l.reconcile(ctx) })
	if err != nil {
		return err
	}
	return failure
}

// serially runs task in the goroutine of Run, with the term's context, and waits for its
// result. After ErrNotLeader and ErrTimeout the task has not started; after ErrUncertain it has.
func serially[T any](ctx context.Context, m *Manager, task func(context.Context, *leader) T) (none T, err error) {
	view, result := m.opts.Observer.Load(), make(chan T, 1)
	if !view.Self {
		return none, registry.ErrNotLeader
	}
	select {
	case m.tasks <- func(ctx context.Context, l *leader) { result <- task(ctx, l) }:
	case <-view.Replaced():
		return none, registry.ErrNotLeader
	case <-ctx.Done():
		return none, registry.ErrTimeout
	}
	select {
	case r := <-result:
		return r, nil
	case <-ctx.Done():
		return none, registry.ErrUncertain
	}
}

// write replicates records.
func (l *leader) write(ctx context.Context, records ...roster.Record) error {
	_, err := l.Propose(ctx, l.term, command.MembersSet{Records: records})
	return err
}

// set gives a member a state: first in its record, then in the configuration.
func (l *leader) set(ctx context.Context, r roster.Record, state roster.State) error {
	if r.State = state; r != l.State.Members().Get(r.ID) {
		if err := l.write(ctx, r); err != nil {
			return err
		}
	}
	return l.configure(r)
}

// configure makes the configuration say what a record says.
func (l *leader) configure(r roster.Record) error {
	want := serverOf(r)
	have, configured := member.Find(l.Local.Servers(), want.ID)
	leaves := r.State == roster.Removed || r.State == roster.Absent
	var future raft.IndexFuture
	switch {
	case leaves && configured:
		future = l.raft.RemoveServer(want.ID, 0, configTimeout)
	case leaves || have == want:
		return nil
	case want.Suffrage == raft.Voter:
		future = l.raft.AddVoter(want.ID, want.Address, 0, configTimeout)
	case configured && have.Suffrage == raft.Voter:
		future = l.raft.DemoteVoter(want.ID, 0, configTimeout)
	default:
		future = l.raft.AddNonvoter(want.ID, want.Address, 0, configTimeout)
	}
	if err := future.Error(); err != nil {
		return registry.ErrUncertain.Because("outcome unknown: change the configuration for " + r.ID + ": " + err.Error())
	}
	l.Log.Info("member changed", "id", r.ID, "incarnation", r.Incarnation, "address", r.Address, "state", r.State)
	return nil
}

// serverOf is a record in Raft's terms.
func serverOf(r roster.Record) raft.Server {
	s := raft.Server{ID: member.ServerID(r.ID, r.Incarnation), Address: raft.ServerAddress(r.Address)}
	if r.State != roster.Voter {
		s.Suffrage = raft.Nonvoter
	}
	return s
}
