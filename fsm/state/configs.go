package state

import (
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// ReplaceConfig changes one key, with the digest and the ledger.
func (s *State) ReplaceConfig(r config.Replacement) {
	if r.Before == r.After {
		return
	}
	s.Sum.Sub(sumOfVersions(r.Before, r.After))
	s.Sum.Add(sumOfVersions(r.After, r.Before))
	s.storeConfig(r)
	s.changedConfigs = append(s.changedConfigs, r.Key.Clone())
}

func (s *State) storeConfig(r config.Replacement) {
	s.Configs.Replace(r)
	s.countConfigs()
}

// countConfigs estimates for the member that needs most: below command.LevelHistory one may share no texts.
func (s *State) countConfigs() {
	s.ledger.Totals[usage.Configs] = s.Configs.Weight("").Total() + s.draftBytes
	if !s.Rules().SharesTexts() {
		s.ledger.Totals[usage.Configs] = s.Configs.Unshared()
	}
}

// ConfigWeights is what configurations hold.
func (s *State) ConfigWeights() usage.ConfigWeights { return s.Configs }

// SettleConfigs ends a batch of changes. It returns the configurations as readers and captures see
// them from now on, and the keys that have changed since the last call.
func (s *State) SettleConfigs() (view *config.View, changed []config.Key) {
	if changed, s.changedConfigs = s.changedConfigs, nil; len(changed) > 0 {
		s.settledConfigs = s.Configs.Freeze()
	}
	g := &s.Globals
	unused := s.Rules().ProtectsEmptyCluster() && !g.HasHadConfigs()
	if view := *s.settledConfigs; view.Hold != g.ConfigHold || view.Unused != unused || view.Level != g.Level {
		view.Hold, view.Unused = g.ConfigHold, unused
		view.Level = g.Level
		s.settledConfigs = new(view)
	}
	return s.settledConfigs, changed
}

// ConfigSum is the part of the digest that comes from one key.
func ConfigSum(c *config.Config) Sum { return sumOfVersions(c, nil) }

// sumOfVersions adds up the versions of c that except does not have.
func sumOfVersions(c, except *config.Config) (sum Sum) {
	if c == nil {
		return sum
	}
	var record []byte
	for _, v := range c.Versions {
		if except.Version(v.Revision) != v {
			record = codec.AppendConfigVersion(record[:0], c.Key, v)
			sum.Add(HashOf(record))
		}
	}
	return sum
}

// adoptConfigs gives a state without configurations those of another.
func (s *State) adoptConfigs(from *State) {
	for c := range from.Configs.Stored() {
		s.Sum.Add(ConfigSum(c))
		s.storeConfig(config.Replacement{Key: c.Key, After: c})
	}
	s.settledConfigs = s.Configs.Freeze()
}

// configDemand is what a write would add. A deletion adds a version, but must never be refused.
func (s *State) configDemand(w config.Write) (d usage.Demand) {
	if w.MostWeight() == 0 {
		return d
	}
	plan, _, _ := s.Configs.Plan(s.Globals.Level, w, s.Globals.LastTime, s.Globals.ConfigRevision) // what Apply refuses adds nothing
	d = usage.ConfigDemand(w, plan, s.Globals.Level)
	if approved := s.Configs.Drafts.Get(w.Draft); approved != nil {
		d.Frees = draft.Weight(approved)
	}
	return d
}

// writeConfigs writes the versions by key, then by revision.
func (s *Capture) writeConfigs(w recordSink) {
	for c := range s.configs.Stored() {
		for _, v := range c.Versions {
			w.Record(codec.AppendConfigVersion(w.Scratch(), c.Key, v))
		}
	}
}

// configReader collects the versions of one key after another from a snapshot.
type configReader struct {
	key       config.Key
	versions  []*config.Version
	revisions map[uint64]bool
}

// configVersion takes one version from a snapshot.
func (b *builder) configVersion(r *codec.ConfigVersion) error {
	read, v := &b.configs, new(r.Version)
	if order := r.Key.Compare(read.key); order > 0 {
		b.closeConfig()
		read.key = config.Key{Namespace: b.texts.Get(r.Key.Namespace), Group: b.texts.Get(r.Key.Group), DataID: strings.Clone(r.Key.DataID)}
	} else if n := len(read.versions); order < 0 || n > 0 && read.versions[n-1].Revision >= v.Revision {
		return fmt.Errorf("revision %d of configuration %s is out of order", v.Revision, r.Key)
	}
	op := config.Op{Action: config.Put, Key: r.Key, Gray: v.Gray, Value: v.Value}
	if v.Deleted() {
		op.Action = config.Delete
	}
	if err := op.Validate(); err != nil {
		return fmt.Errorf("configuration %s: %w", r.Key, err)
	}
	if max(v.Replaces, v.UnchangedSince) >= v.Revision || v.Revision > b.state.Globals.ConfigRevision || read.revisions[v.Revision] {
		return fmt.Errorf("configuration %s has the impossible revision %d", r.Key, v.Revision)
	}
	if (v.Reason != "" || v.Cause != config.Cause{}) && b.state.Globals.Level < command.LevelHistory {
		return fmt.Errorf("configuration %s has a reason or a cause below feature level %d", r.Key, command.LevelHistory)
	}
	if v.UnchangedSince != 0 && b.state.Globals.Level < command.LevelRepeats {
		return fmt.Errorf("configuration %s has a marked repeat below feature level %d", r.Key, command.LevelRepeats)
	}
	attributes := v.Each()
	for _, text := range append(attributes[:], &v.EncryptedDataKey, &v.Gray.Name, &v.Gray.Rule, &v.Reason, &v.Cause.Gray) {
		*text = strings.Clone(*text)
	}
	v.Author.User, v.Author.Addr, v.Author.Agent = b.texts.Get(v.Author.User), b.texts.Get(v.Author.Addr), b.texts.Get(v.Author.Agent)
	v.MD5 = config.MD5(v.Content)
	v.Share(read.versions)
	if read.revisions == nil {
		read.revisions = make(map[uint64]bool)
	}
	read.versions, read.revisions[v.Revision] = append(read.versions, v), true
	return nil
}

// closeConfig stores the key whose versions have all been read.
func (b *builder) closeConfig() {
	if read := &b.configs; len(read.versions) > 0 {
		b.state.storeConfig(config.Replacement{Key: read.key, After: config.Assemble(read.key, read.versions)})
		read.versions = nil
	}
}
