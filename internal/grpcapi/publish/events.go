package publish

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// event is something that the state said of sessions. The zero kind is a reset.
type event struct {
	kind eventKind
	id   string
	key  registry.InstanceKey
}

type eventKind uint8

const (
	eventReset eventKind = iota
	eventClosed
	eventLost
	eventDisplaced
	// eventOvertaken: the state was replaced while a command of the session was on its way.
	eventOvertaken
)

// maxEvents bounds the events that wait; what is over it becomes a reset.
const maxEvents = 1 << 16

// SessionClosed is told by the state that the cluster closed a session. It does not block.
func (m *Manager) SessionClosed(id string) { m.tell(event{kind: eventClosed, id: id}) }

// SessionLost is told by the state that somebody else withdrew an instance of a session. It
// does not block.
func (m *Manager) SessionLost(id string, key registry.InstanceKey) {
	m.tell(event{kind: eventLost, id: id, key: key})
}

// SessionDisplaced is told by the state that a session's claim has made room for newer ones. It does not block.
func (m *Manager) SessionDisplaced(id string, key registry.InstanceKey) {
	m.tell(event{kind: eventDisplaced, id: id, key: key})
}

// SessionsReset is told by the state that all of it was replaced. It does not block.
func (m *Manager) SessionsReset() {
	m.resets.Add(1)
	m.tell(event{kind: eventReset})
}

func (m *Manager) tell(e event) {
	m.eventMu.Lock()
	if len(m.events) >= maxEvents {
		m.events, e = nil, event{kind: eventReset}
	}
	m.events = append(m.events, e)
	m.eventMu.Unlock()
	select {
	case m.eventCh <- struct{}{}:
	default:
	}
}

// Run closes sessions and hears what the cluster did to them until ctx ends. It returns
// when all that it started, and all reconcilers of connections that were closed, have
// ended, with the error of ctx.
func (m *Manager) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return m.closer.run(ctx) })
	group.Go(func() error { return m.runEvents(ctx) })
	err := group.Wait()
	m.mu.Lock()
	open := make([]string, 0, len(m.open))
	for id := range m.open {
		open = append(open, id)
	}
	m.mu.Unlock()
	for _, id := range open {
		m.Close(id, true)
	}
	m.reconcilers.Wait()
	return err
}

func (m *Manager) runEvents(ctx context.Context) error {
	var refill <-chan time.Time // nil while no claim is on standby
	for {
		due := false
		select {
		case <-m.eventCh:
		case <-refill:
			due = true
		case <-ctx.Done():
			return ctx.Err()
		}
		m.eventMu.Lock()
		events := m.events
		m.events = nil
		m.eventMu.Unlock()
		for _, e := range events {
			m.heard(e)
		}
		if due {
			m.refill()
			refill = nil
		}
		if refill == nil && len(m.standby) > 0 {
			refill = time.After(refillEvery)
		}
	}
}

func (m *Manager) heard(e event) {
	m.mu.Lock()
	s := m.open[e.id]
	m.mu.Unlock()
	if e.kind == eventLost {
		m.standby.end(e.key)
	}
	switch {
	case e.kind == eventReset:
		m.compare()
	case s == nil:
	case e.kind == eventClosed:
		s.expectedBack.Store(true)
		m.opts.Closed(e.id)
	case e.kind == eventLost:
		s.forget(e.key)
	case e.kind == eventDisplaced:
		m.standby.add(e.key, s)
	case e.kind == eventOvertaken && s.diverged():
		m.opts.Closed(e.id)
	}
}

// compare looks for sessions that the registry has lost while nobody could be told.
func (m *Manager) compare() {
	m.mu.Lock()
	all := make([]*session, 0, len(m.open))
	for _, s := range m.open {
		all = append(all, s)
	}
	m.mu.Unlock()
	for _, s := range all {
		if s.diverged() {
			m.opts.Closed(s.info.ID)
		}
	}
}

// diverged tells whether the registry lacks a set that the session published, or holds one that
// it withdrew, as after the restore of a backup. Sets on their way to the log do not count.
func (s *session) diverged() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.wants {
		if w.settled == w.version && len(w.committed) > 0 && !s.shows(w) {
			return true
		}
	}
	record, found := s.m.opts.State.Session(s.info.ID)
	return found && slices.ContainsFunc(record.Services, func(p registry.Publication) bool {
		return s.wants[p.Service] == nil
	})
}
