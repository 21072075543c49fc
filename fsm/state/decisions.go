package state

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
)

// AddDecision stores what became of a draft, with the digest. Decisions are few and small, so the ledger leaves them out.
func (s *State) AddDecision(d *config.Decision) {
	forgotten := draft.Forgotten(s.Configs.Decisions, d)
	s.DropDecisions(func(other *config.Decision) bool { return other == forgotten })
	s.Sum.Add(HashOf(codec.AppendDecision(nil, d)))
	s.setDecisions(append(slices.Clip(s.Configs.Decisions), d))
}

// DropDecisions removes the decisions that a function selects.
func (s *State) DropDecisions(selects func(*config.Decision) bool) {
	if !slices.ContainsFunc(s.Configs.Decisions, selects) {
		return
	}
	var kept []*config.Decision
	for _, d := range s.Configs.Decisions {
		if selects(d) {
			s.Sum.Sub(HashOf(codec.AppendDecision(nil, d)))
		} else {
			kept = append(kept, d)
		}
	}
	s.setDecisions(kept)
}

func (s *State) setDecisions(all []*config.Decision) {
	s.Configs.Decisions = all
	settled := *s.settledConfigs
	settled.Decisions = all
	s.settledConfigs = &settled
}

// decision takes one decision from a snapshot.
func (b *builder) decision(d *config.Decision) error {
	if err := draft.ValidateDecision(d); err != nil {
		return err
	}
	all := b.state.Configs.Decisions
	if draft.Forgotten(all, d) != nil {
		return fmt.Errorf("the decision on draft %d is one too many", d.Draft.ID)
	}
	b.state.setDecisions(append(all, draft.CloneDecision(*d)))
	return nil
}
