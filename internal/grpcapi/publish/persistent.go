package publish

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/note"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// RemovePersistent commits the deregistration of a persistent instance, whose key may name a wrong cluster.
func (m *Manager) RemovePersistent(ctx context.Context, key registry.InstanceKey) error {
	ctx, cancel := context.WithTimeout(ctx, m.opts.Hold)
	defer cancel()
	ctx = note.WithArrival(ctx, note.Arrival{At: time.Now(), Applied: m.opts.State.Applied()})
	c := command.Deregister{Key: key, Kind: registry.KindPersistent}
	if !anycluster.Holds(m.opts.State, key) {
		current := m.catchUp(ctx)
		if !current {
			return registry.ErrTimeout.Because("this node could not catch up with a leader; nothing was changed")
		}
		c.Key = anycluster.Key(m.opts.State, c)
	}
	return m.Persist(ctx, c)
}
