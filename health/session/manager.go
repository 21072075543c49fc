package session

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

// Manager renews this node's sessions, on every node, and closes those of dead nodes while
// this one leads. All methods are safe for concurrent use.
type Manager struct {
	opts    Options
	log     hclog.Logger
	metrics *metrics
	notes   notes
	// These are the renew loop's own. A fleet counts as slow up to slowUntil on the clock, and while one of awaited is excepted.
	excepted  exceptions
	slowUntil time.Duration
	awaited   map[string]bool
	// term is the present term's work while this node leads.
	term   atomic.Pointer[term]
	fenced atomic.Bool
	// postponed is what the leader said last.
	postponed atomic.Bool
	// slow is what Returning reports.
	slow atomic.Bool
}

// New makes a Manager. Options that cannot work are returned as one joined error.
func New(o Options) (*Manager, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	m := &Manager{opts: o, log: o.Logger.Named("session")}
	m.metrics = newMetrics(o.Registerer, m)
	return m, nil
}

// Run renews this node's sessions and closes those of its earlier starts, until ctx ends. It
// blocks and returns nil.
func (m *Manager) Run(ctx context.Context) error {
	var group errgroup.Group
	group.Go(func() error { m.renewLoop(ctx); return nil })
	group.Go(func() error { m.closeOtherEpochs(ctx); return nil })
	return group.Wait()
}

// HandleRenewal is the leader's side of a renewal. It does not block. ErrNotLeader when this
// node does not lead, ErrInvalid for a renewal that no node sends, ErrOverloaded when too many
// nodes renew.
func (m *Manager) HandleRenewal(r liveness.SessionRenewal) (liveness.SessionRenewalAnswer, error) {
	if r.Node == "" || r.Epoch == 0 {
		return liveness.SessionRenewalAnswer{}, registry.Invalid("node", r.Node, "a renewal names node and epoch")
	}
	t := m.term.Load()
	if t == nil {
		return liveness.SessionRenewalAnswer{}, registry.ErrNotLeader
	}
	if err := t.table.renew(r); err != nil {
		return liveness.SessionRenewalAnswer{}, fmt.Errorf("renewal of %s: %w", r.Node, err)
	}
	t.table.inherit(r.Notes)
	answer, _ := t.answer()
	if m.term.Load() != t {
		return liveness.SessionRenewalAnswer{}, registry.ErrNotLeader
	}
	return answer, nil
}

// Status is what an operator wants to know of the sessions.
type Status struct {
	// Sessions are those of all nodes in this node's state, Own those that it publishes itself.
	Sessions int
	Own      int
	// Fenced tells that this node sends its publishers away, because it cannot renew.
	Fenced bool
	// Silent are the nodes that do not renew, as the leader knows them; empty elsewhere.
	Silent []liveness.SilentNode
}

// Status is the present state of the sessions. It does not block.
func (m *Manager) Status() Status {
	s := Status{Fenced: m.fenced.Load()}
	for _, n := range m.opts.State.SessionNodes() {
		s.Sessions += n.Sessions
		if n.Node == m.opts.Node && n.Epoch == m.opts.Epoch {
			s.Own = n.Sessions
		}
	}
	if t := m.term.Load(); t != nil {
		list, _ := t.table.silent()
		for _, n := range list {
			if n.Age > silentAfter {
				s.Silent = append(s.Silent, n)
			}
		}
	}
	return s
}
