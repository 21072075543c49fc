package state

import (
	"cmp"
	"fmt"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// ReplaceStandingDrain swaps the rule of one selector, with the digest and the ledger; either rule may be nil.
// The caller shows the instances again.
func (s *State) ReplaceStandingDrain(before, after *standing.Rule) {
	if before != nil {
		s.StandingDrains = s.StandingDrains.Without(&before.Selector)
		s.Sum.Sub(HashOf(codec.AppendStandingDrain(nil, before)))
		s.ledger.AddBytes(before.Namespace, -before.Bytes())
	}
	if after != nil {
		s.StandingDrains = s.StandingDrains.With(after)
		s.Sum.Add(HashOf(codec.AppendStandingDrain(nil, after)))
		s.ledger.AddBytes(after.Namespace, after.Bytes())
	}
}

// standingDrain takes a rule from a snapshot.
func (b *builder) standingDrain(stored *standing.Rule) error {
	all := b.state.StandingDrains
	r, err := standing.NewRule(*stored)
	if err := cmp.Or(err, all.Room(&r.Selector)); err != nil {
		return fmt.Errorf("standing drain in namespace %q: %w", stored.Namespace, err)
	}
	if r.Compare(&stored.Selector) != 0 || len(all) > 0 && all[len(all)-1].Compare(&r.Selector) >= 0 {
		return fmt.Errorf("standing drain %s is not canonical or out of order", r)
	}
	b.state.StandingDrains = append(all, r)
	b.state.ledger.AddBytes(r.Namespace, r.Bytes())
	return nil
}

// applyStandingDrains shows the instances of some namespaces under the present rules. Nobody reads the state yet.
func (s *State) applyStandingDrains(namespaces []string) {
	for _, id := range namespaces {
		for _, svc := range s.Reg.Services(id) {
			draft := registry.Edit(svc)
			for _, in := range svc.Instances() {
				if shown := s.StandingDrains.Show(svc.Key, standing.Released(in)); shown.IsWithheld() != in.IsWithheld() {
					draft.Put(shown)
				}
			}
			s.Publish(draft.Service())
		}
	}
}

// restoreStandingDrains gives a backup's state the rules that follow its restore. The leader ends rules by its clock, so that decides here too.
func (s *State) restoreStandingDrains(live *State, keepLive bool, clockMs int64) {
	saved := s.StandingDrains
	restore := standing.Restore{Live: live.StandingDrains, Saved: saved, Exact: !keepLive, SameOrigin: sameOrigin(s, live), Now: clockMs}
	if !live.Rules().EndsRulesByClock() {
		restore.Now = live.Globals.LastTime
	}
	for _, r := range saved {
		s.ReplaceStandingDrain(r, nil)
	}
	for _, r := range restore.Rules() {
		s.ReplaceStandingDrain(nil, r)
	}
	s.applyStandingDrains(append(saved.Namespaces(), live.StandingDrains.Namespaces()...))
}
