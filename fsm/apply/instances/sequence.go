package instances

import (
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// overtaken reports whether a later publish of the same session has been applied. A publish that
// timed out may still be on its way to the leader when its successor commits.
func overtaken(t *txn.Tx, c *command.SessionPublish) bool {
	if c.Sequence == 0 {
		return false
	}
	if s := t.State.Sessions.Peek(c.Session.ID); s != nil {
		return c.Sequence <= s.Sequence
	}
	mark := t.State.Closed.Get(state.SessionMark{ID: c.Session.ID, Node: c.Session.Node})
	return mark != nil && c.Sequence <= mark.Value
}

// keepSequence remembers the sequence number of a session that publishes nothing and therefore
// has no record.
func keepSequence(t *txn.Tx, s *registry.Session) {
	if s.Sequence != 0 {
		setMark(t, state.SessionMark{ID: strings.Clone(s.ID), Node: s.Node}, s.Sequence)
	}
}
