package session

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Window is what is left of the time in which a session's client can reconnect, and whether its node has stopped renewing.
// ok is false on a follower, and for a session that is being renewed. It does not block.
func (m *Manager) Window(s *registry.Session) (left time.Duration, silent, ok bool) {
	current := m.term.Load()
	if current == nil {
		return 0, false, false
	}
	extra := extraGrace(m.opts.State, s.ID)
	t := current.table
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.clock.Now()
	e := t.entries[start{s.Node, s.Epoch}]
	if e == nil {
		return 0, false, false
	}
	since, excepted := e.excepted[s.ID]
	if !excepted {
		since = e.seen
	}
	silent = now-e.seen > silentAfter
	age := now - since
	left = max(t.ttl+extra-age, t.lifetime(now)-age, t.keptFor(t.returning-now, extra, age))
	return max(left, time.Second), silent, excepted || silent || !e.renewed
}
