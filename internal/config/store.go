package config

import (
	"strings"

	"github.com/tidwall/btree"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The histories of deleted configurations end after a time, or earlier, the oldest first, when they
// are too many or too large together.
const (
	DeletedTTLMs    = 30 * 24 * 60 * 60 * 1000
	MaxDeleted      = 10_000
	MaxDeletedBytes = 32 << 20
)

// Store holds the configurations while they change. It is not safe for concurrent use, but its
// methods that only read may run at the same time.
type Store struct {
	View
	holdings
	// deleted holds the keys that are not live, by the revision of their deletion.
	deleted       *btree.BTreeG[*Config]
	deletedBytes  int
	deletedWeight int64
	// purgeable is what these need, by namespace and under "" together.
	purgeable map[string]int64
	unshared  int64
}

var unlocked = btree.Options{NoLocks: true, Degree: 16}

// NewStore is an empty store.
func NewStore() *Store {
	return &Store{
		holdings:  newHoldings(),
		purgeable: make(map[string]int64),
		View:      View{journal: journal{moment: Moment{store: new(byte)}}, keys: btree.NewBTreeGOptions(func(a, b *Config) bool { return a.Key.Compare(b.Key) < 0 }, unlocked)},
		deleted:   btree.NewBTreeGOptions(func(a, b *Config) bool { return a.newest().Revision < b.newest().Revision }, unlocked),
	}
}

// Freeze is a view that later changes do not reach. It takes constant time, and counts as a change.
func (s *Store) Freeze() *View {
	return &View{keys: s.keys.Copy(), formal: s.formal, journal: s.journal, Drafts: s.Drafts, Decisions: s.Decisions}
}

// Replacement is a change of one key. Before is what the store holds; either may be nil.
type Replacement struct {
	Key           Key
	Before, After *Config
}

// Plan works out what a write would do at a time and by the rules of a feature level, without doing it. New revisions
// lie above lastRevision, and the highest is returned. Errors: *Violation and registry.ErrGuardFailed.
func (s *Store) Plan(level uint32, w Write, nowMs int64, lastRevision uint64) ([]Replacement, uint64, error) {
	if err := w.Validate(); err != nil {
		return nil, 0, err
	}
	if approved := s.Drafts.Get(w.Draft); approved != nil {
		w.Ops = approved.Repinned(w.Ops, &s.View)
	}
	a := w.Author.Clean()
	shared := stamp{registry.Origin{User: strings.Clone(a.User), Addr: strings.Clone(a.Addr), Agent: strings.Clone(a.Agent)}, nowMs, lastRevision, strings.Clone(w.Reason), level}
	var plan []Replacement
	planned := make(map[Key]int)
	for i := range w.Ops {
		op := &w.Ops[i]
		at, found := planned[op.Key]
		if !found {
			c := s.Get(op.Key)
			at, planned[op.Key] = len(plan), len(plan)
			plan = append(plan, Replacement{op.Key, c, c})
		}
		if err := op.CheckAsOf(plan[at].Before); err != nil {
			return nil, 0, err
		}
		next, err := plan[at].After.after(op, &shared)
		if err != nil {
			return nil, 0, err
		}
		plan[at].After = next
	}
	return plan, shared.revision, nil
}

// Replace carries out one replacement.
func (s *Store) Replace(r Replacement) {
	s.journal.add(r.Key.Clone())
	s.holdings.replace(r)
	s.unshared += r.After.Unshared() - r.Before.Unshared()
	if c := r.Before; c != nil {
		if c.Formal != nil {
			s.formal--
		}
		if !c.Live() {
			s.deleted.Delete(c)
			s.countDeleted(c, -1)
		}
	}
	c := r.After
	if c == nil {
		s.keys.Delete(&Config{Key: r.Key})
		return
	}
	s.keys.Set(c)
	if c.Formal != nil {
		s.formal++
	}
	if !c.Live() {
		s.deleted.Set(c)
		s.countDeleted(c, 1)
	}
}

func (s *Store) countDeleted(c *Config, sign int64) {
	s.deletedBytes += int(sign) * c.Size()
	s.deletedWeight += sign * c.weight.History
	for _, scope := range [...]string{strings.Clone(c.Key.Namespace), ""} {
		if s.purgeable[scope] += sign * c.weight.Needed(); s.purgeable[scope] == 0 {
			delete(s.purgeable, scope)
		}
	}
}

// Unshared is the sum of Config.Unshared.
func (s *Store) Unshared() int64 { return s.unshared }

// Purgeable is what deleted keys hold beside their spare versions, in a namespace or for "" in the cluster.
func (s *Store) Purgeable(namespace string) int64 { return s.purgeable[namespace] }

// Purges lists the deleted keys that must go for a bound, the oldest first. Those deleted after a revision stay.
func (s *Store) Purges(b Bound, through uint64) (doomed []*Config) {
	excess := s.held(b.Scope) - b.Bytes
	if !b.Purges || excess <= 0 {
		return nil
	}
	for c := range s.deleted.Scan {
		if excess <= 0 || c.newest().Revision > through {
			break
		}
		if b.Namespace == "" || b.Namespace == c.Key.Namespace {
			doomed, excess = append(doomed, c), excess-c.weight.History
		}
	}
	return doomed
}

// Expired is the next deleted configuration whose history must go, nil if there is none.
func (s *Store) Expired(level uint32, nowMs int64) *Config {
	bytes := int64(s.deletedBytes)
	if level >= command.LevelHistory { // equal texts count once
		bytes = min(bytes, s.deletedWeight)
	}
	oldest, found := s.deleted.Min()
	if found && (nowMs-oldest.newest().Time >= DeletedTTLMs || s.deleted.Len() > MaxDeleted || bytes > MaxDeletedBytes) {
		return oldest
	}
	return nil
}
