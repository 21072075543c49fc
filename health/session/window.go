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
	lifetime := m.opts.TTL + extraGrace(m.opts.State, s.ID)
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
	left = max(lifetime, t.lifetime(now)) - (now - since)
	return max(left, time.Second), silent, excepted || silent || !e.renewed
}
