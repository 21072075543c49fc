package state

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// edit takes an instance's edit from a snapshot. All instances have been read by then.
func (b *builder) edit(e *registry.InstanceEdit) error {
	if err := e.Validate(); err != nil {
		return fmt.Errorf("edit of %s: %w", e.Key, err)
	}
	if b.state.Edits.Get(e.Key) != nil {
		return fmt.Errorf("edit of %s is there twice", e.Key)
	}
	if exists := b.state.Reg.Instance(e.Key) != nil; exists != (e.Until == 0) {
		return fmt.Errorf("edit of %s ends at %d, and whether its instance exists is %t", e.Key, e.Until, exists)
	}
	b.state.Edits.Put(b.texts.Edit(*e))
	b.state.ledger.AddBytes(e.Key.Service.Namespace, usage.Edit(e))
	return nil
}

// challenge takes a challenge from a snapshot. Its claim may have ended before the verdict.
func (b *builder) challenge(c registry.Challenge) error {
	if _, twice := b.state.Challenges[c.Claim]; twice {
		return fmt.Errorf("challenge of session %q on %s is there twice", c.Session, c.Key)
	}
	c.Session, c.Key = b.sessionID(c.Session), b.texts.InstanceKey(c.Key)
	b.state.Challenges[c.Claim] = c
	return nil
}

// applyOverlays gives the instances that were read their edits and overrides, with one copy of
// each service.
func applyOverlays(s *State) {
	drafts := make(map[registry.ServiceKey]*registry.Draft)
	apply := func(k registry.InstanceKey) {
		in := s.Reg.Instance(k)
		if in == nil {
			return
		}
		if drafts[k.Service] == nil {
			drafts[k.Service] = registry.Edit(s.Reg.Service(k.Service))
		}
		drafts[k.Service].Put(s.Shown(k, in))
	}
	for _, e := range s.Edits.List() {
		apply(e.Key)
	}
	for _, o := range s.Overrides.List() {
		apply(o.Key)
	}
	for _, d := range drafts { // order-free: each replaces its own service
		s.Publish(d.Service())
	}
}
