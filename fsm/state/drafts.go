package state

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
)

// AddDraft stores a draft with the highest id so far, with the digest and the ledger.
func (s *State) AddDraft(d *config.Draft) {
	s.Sum.Add(HashOf(codec.AppendDraft(nil, d)))
	s.setDrafts(append(slices.Clip(s.Configs.Drafts), d))
}

// DropDrafts removes the drafts that a function selects, and reports whether there were any.
func (s *State) DropDrafts(selects func(*config.Draft) bool) bool {
	before := s.Configs.Drafts
	next := before.Without(selects)
	if len(next) == len(before) {
		return false
	}
	for _, d := range before {
		if next.Get(d.ID) == nil {
			s.Sum.Sub(HashOf(codec.AppendDraft(nil, d)))
		}
	}
	s.setDrafts(next)
	return true
}

// keepDrafts gives s, the state of a backup without drafts, those of live.
func (s *State) keepDrafts(live *State) {
	for _, d := range live.Configs.Drafts {
		s.AddDraft(draft.Restored(d, &live.Configs.View, &s.Configs.View))
	}
	for _, d := range live.Configs.Decisions {
		s.AddDecision(d)
	}
}

// setDrafts also gives the settled view the drafts, since no key need have changed.
func (s *State) setDrafts(all config.Drafts) {
	s.Configs.Drafts = all
	s.draftBytes = draft.Weight(all...)
	s.countConfigs()
	settled := *s.settledConfigs
	settled.Drafts = all
	s.settledConfigs = &settled
}

// draftDemand is nothing for a discarding, so that is never refused.
func (s *State) draftDemand(c *draft.Change) usage.Demand {
	if c.Discard != 0 || draft.Validate(&c.Draft) != nil || draft.Find(s.Configs.Drafts, &c.Draft) != nil {
		return usage.Demand{}
	}
	demand := usage.Demand{Other: draft.Weight(&c.Draft)}
	if replaced := s.Configs.Drafts.Get(c.Replaces); replaced != nil {
		demand.Frees = draft.Weight(replaced)
	}
	return demand
}

// draft takes one draft from a snapshot.
func (b *builder) draft(d *config.Draft) error {
	if err := draft.Validate(d); err != nil {
		return fmt.Errorf("draft %d: %w", d.ID, err)
	}
	all := b.state.Configs.Drafts
	if d.ID == 0 || d.ID > b.state.Globals.LastDraft || len(all) > 0 && all[len(all)-1].ID >= d.ID {
		return fmt.Errorf("draft %d is out of order", d.ID)
	}
	if err := draft.Room(all, d); err != nil {
		return fmt.Errorf("draft %d: %w", d.ID, err)
	}
	b.state.setDrafts(append(all, draft.Clone(*d)))
	return nil
}
