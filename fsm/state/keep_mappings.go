package state

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// keepMappings gives s, the state of a backup at its new index, the Dubbo mappings that live has. It
// returns the highest revision of a configuration.
func (s *State) keepMappings(live *State, foreign bool) uint64 {
	kept := slices.DeleteFunc(slices.Collect(live.Configs.Stored()), func(c *config.Config) bool {
		return !c.Key.IsMapping() || !c.Live()
	})
	if len(kept) == 0 {
		return s.Globals.ConfigRevision
	}
	replaced := make([]*config.Config, len(kept))
	for i, c := range kept {
		replaced[i] = s.Configs.Get(c.Key)
		s.ReplaceConfig(config.Replacement{Key: c.Key, Before: replaced[i]})
	}
	taken := s.configRevisions()
	for i, c := range kept {
		if slices.ContainsFunc(c.Versions, func(v *config.Version) bool { return taken[v.Revision] }) {
			// Two histories have given out the same revision, which must name one version.
			for _, v := range slices.Concat([]*config.Version{c.Formal}, c.Grays) {
				if v != nil {
					s.republish(c.Key, v, v.Content)
				}
			}
		} else {
			s.ReplaceConfig(config.Replacement{Key: c.Key, After: c})
		}
		// Providers that outlived the backup's cluster do not publish their mappings here.
		if theirs := replaced[i].Content(""); foreign && theirs != nil && c.Formal != nil {
			if joined := config.JoinMappings(c.Formal.Content, theirs.Content); joined != c.Formal.Content {
				s.republish(c.Key, c.Formal, joined)
			}
		}
	}
	s.changedConfigs, s.settledConfigs = nil, s.Configs.Freeze()
	return s.Globals.ConfigRevision
}

func (s *State) configRevisions() map[uint64]bool {
	revisions := make(map[uint64]bool)
	for c := range s.Configs.Stored() {
		for _, v := range c.Versions {
			revisions[v.Revision] = true
		}
	}
	return revisions
}

// republish stores a content with the attributes of a version, under a new revision. It leaves the
// digest of the globals to its caller.
func (s *State) republish(k config.Key, like *config.Version, content string) {
	op := config.Op{Action: config.Put, Key: k, Gray: like.Gray, Value: like.Value}
	op.Content = content
	w := config.Write{Author: like.Author, Ops: []config.Op{op}}
	plan, highest, err := s.Configs.Plan(s.Globals.Level, w, s.Globals.LastTime, max(s.Globals.ConfigRevision, s.Index-1))
	if err != nil {
		return // only a joined list can be invalid, by its size; the present one then stays
	}
	s.Globals.ConfigRevision = highest
	s.ReplaceConfig(plan[0])
}
