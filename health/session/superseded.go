package session

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// superseded returns sessions that have probably lost their connection and whose client has
// published everything again over a new one. Left to its TTL, such a session would bring its
// instances back when the client deregisters or dies. Closing it changes no list. From
// command.LevelClaims on, challenges do this work.
func (t *term) superseded(d due) (items []registry.SessionRef) {
	ids := d.disconnected
	for _, key := range d.silent {
		for _, ref := range t.opts.State.SessionsOf(key.node, key.epoch, 0) {
			ids = append(ids, ref.ID)
		}
	}
	for _, id := range ids {
		if s, found := t.opts.State.Session(id); found && takenOver(t.opts.State, s) {
			items = append(items, registry.SessionRef{ID: id, Published: s.Published})
		}
	}
	return items
}

// takenOver reports whether other sessions from the same client address own all instances of s.
func takenOver(state State, s *registry.Session) bool {
	for _, p := range s.Services {
		for _, a := range p.Addresses {
			in := state.Instance(a.In(p.Service))
			if in == nil || in.Session == s.ID {
				return false
			}
			if owner, found := state.Session(in.Session); !found || owner.ClientIP != s.ClientIP {
				return false
			}
		}
	}
	return len(s.Services) > 0
}

// closeSuperseded closes them. Should a connection be alive after all, its node ends it and the
// client publishes again.
func (t *term) closeSuperseded(ctx context.Context, d due) error {
	for items := range slices.Chunk(t.superseded(d), registry.MaxSessionClose) {
		n, err := t.propose(ctx, items, false)
		t.metrics.superseded.Add(float64(n))
		if err != nil {
			return err
		}
	}
	return nil
}
