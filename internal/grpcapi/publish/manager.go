package publish

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Manager knows what all connections of this node publish. Open and Close frame a
// connection's life. All methods are safe for concurrent use; only Publish, Persist and
// Run wait.
type Manager struct {
	opts        Options
	metrics     *metrics
	gate        chan struct{}
	reconcilers sync.WaitGroup
	held        atomic.Int64
	closer      closer

	// mu guards all below. The closer's lock may be taken under it, and no other.
	mu   sync.Mutex
	open map[string]*session
	gone map[string]*ended

	resets atomic.Uint64 // how often all state was replaced

	standby standby

	eventMu sync.Mutex
	events  []event
	eventCh chan struct{} // holds one
}

// ended is a connection that is no more and whose session may still be in the registry.
type ended struct {
	session *session
	keeps   bool
	settled time.Time // zero while its reconciler runs
}

// New makes a Manager of no connections.
func New(o Options) *Manager {
	m := &Manager{
		opts: o, gate: make(chan struct{}, o.AtOnce), open: make(map[string]*session), gone: make(map[string]*ended),
		eventCh: make(chan struct{}, 1), standby: make(standby),
	}
	m.closer = closer{m: m, wakeCh: make(chan struct{}, 1)}
	m.metrics = newMetrics(o.Metrics, m)
	return m
}

// Open makes a connection known that may publish.
func (m *Manager) Open(id, clientIP, app, agent string) {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{m: m, ctx: ctx, cancel: cancel, memory: m.opts.Memory.Hold(inflight.Client{}), info: registry.SessionInfo{
		ID: id, Node: m.opts.Node, Epoch: m.opts.Epoch, ClientIP: clientIP, App: app, Agent: agent,
	}}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.open[id] = s
}

// Close ends a connection. What it published goes, or, with keeps, stays until its session
// has not been renewed for its time: for a connection that this node ended while its client
// lives and is to come back elsewhere.
func (m *Manager) Close(id string, keeps bool) {
	m.mu.Lock()
	s := m.open[id]
	if s == nil {
		m.mu.Unlock()
		return
	}
	delete(m.open, id)
	m.gone[id] = &ended{session: s, keeps: keeps || s.expectedBack.Load()}
	m.mu.Unlock()
	if s.end() {
		m.afterLastCommand(s)
	}
}

// LogEnd logs, at debug level, why the connection of each instance ended. Call it before Close.
func (m *Manager) LogEnd(id, reason string) {
	m.mu.Lock()
	s := m.open[id]
	m.mu.Unlock()
	if s == nil || !m.opts.Logger.IsDebug() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.wants {
		for _, spec := range w.specs {
			m.opts.Logger.Debug("publisher disconnected",
				"reason", reason, "service", w.key.Name(), "ip", spec.IP, "port", spec.Port, "connection", id)
		}
	}
}

// afterLastCommand is called when a connection has ended and none of its commands is in flight.
func (m *Manager) afterLastCommand(s *session) {
	present := s.present()
	m.mu.Lock()
	e := m.gone[s.info.ID]
	if e != nil && !present {
		delete(m.gone, s.info.ID)
	}
	closes := e != nil && present && !e.keeps
	if e != nil {
		e.settled = time.Now()
	}
	m.mu.Unlock()
	if closes {
		m.closer.add(s.info.ID)
	}
}

// Change is what a client asks for in one service; see command.SessionPublish.
type Change struct {
	Service   registry.ServiceKey
	Specs     []registry.Spec
	Withdrawn []registry.Address
	Batch     bool
	// Client is charged for the connection's sets until they are committed.
	Client inflight.Client
}

// Publish makes a change's specs the connection's desired set in a service; an empty list withdraws it. It waits for
// the commit, at most Options.Hold.
//
// After a refusal the set stays what it was. ErrSessionClosed says that the connection is to be ended, and ErrOverloaded
// that the change was not taken. After any other error, such as ErrTimeout, the reconciler goes on trying.
func (m *Manager) Publish(ctx context.Context, id string, change Change) error {
	m.mu.Lock()
	s := m.open[id]
	m.mu.Unlock()
	if s == nil {
		return registry.ErrSessionClosed
	}
	outcome, wasIdle, err := s.setDesired(change)
	if err != nil || outcome == nil {
		if err == nil {
			m.metrics.unchanged.Inc()
		}
		return err
	}
	m.held.Add(1)
	defer m.held.Add(-1)
	until := time.Now().Add(m.opts.Hold)
	if wasIdle {
		s.start(ctx, len(change.Specs) > 0)
	}
	if len(outcome) > 0 {
		return <-outcome
	}
	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case err := <-outcome:
		return err
	case <-timer.C:
	case <-ctx.Done():
	}
	m.metrics.late.Inc()
	return registry.ErrTimeout.Because("not committed in time; this node goes on trying while the connection lives")
}

// deadline is the entry time at which a command that is proposed now times out. If this node's
// clock is behind the leader's, the refusal brings the state's time forward for the next attempt.
func (m *Manager) deadline() int64 {
	return max(time.Now().UnixMilli(), m.opts.State.LastTime()) + m.opts.CommandTimeout.Milliseconds()
}

// Persist commits a command that belongs to no connection, within Options.Hold.
func (m *Manager) Persist(ctx context.Context, c command.Command) error {
	ctx, cancel := context.WithTimeout(ctx, m.opts.Hold)
	defer cancel()
	m.held.Add(1)
	defer m.held.Add(-1)
	_, err := m.opts.Writer.Propose(ctx, c)
	return err
}

// Held is how many calls wait for their commit.
func (m *Manager) Held() int64 { return m.held.Load() }

// Publishing is how many open connections have something in the registry.
func (m *Manager) Publishing() int {
	m.mu.Lock()
	all := make([]*session, 0, len(m.open))
	for _, s := range m.open {
		all = append(all, s)
	}
	m.mu.Unlock()
	n := 0
	for _, s := range all {
		if s.publishes() {
			n++
		}
	}
	return n
}

// Publishes tells whether an open connection has something in the registry, or waits for a commit.
func (m *Manager) Publishes(id string) bool {
	m.mu.Lock()
	s := m.open[id]
	m.mu.Unlock()
	return s != nil && s.publishes()
}

// lateFor is for how long a command that nobody waits for any more may still take effect.
const lateFor = 10 * time.Second

// Exceptions are the sessions of this node that must not be renewed: the registry has them,
// or may still get them, and their connections have ended. In no order.
func (m *Manager) Exceptions() []string {
	// A node that is behind, as with a failing disk, cannot see a session that was committed meanwhile.
	uncertainFor := lateFor + m.opts.Lag()
	refs := m.opts.State.SessionsOf(m.opts.Node, m.opts.Epoch, 0)
	there := make(map[string]bool, len(refs))
	for _, ref := range refs {
		there[ref.ID] = true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	var ids []string
	for _, ref := range refs {
		if m.open[ref.ID] == nil {
			ids = append(ids, ref.ID)
		}
	}
	for id, e := range m.gone {
		switch {
		case there[id]:
		case e.settled.IsZero() || time.Since(e.settled) < uncertainFor || m.closer.has(id):
			ids = append(ids, id)
		default:
			delete(m.gone, id)
		}
	}
	return ids
}
