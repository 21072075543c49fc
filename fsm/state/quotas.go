package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// SetQuota replaces the quota of a namespace, or removes it if q has no limit, and updates the digest.
func (s *State) SetQuota(q registry.Quota) {
	i, found := s.Quotas.Find(q.Namespace)
	before, after := s.Quotas[:i], s.Quotas[i:]
	if found {
		s.Sum.Sub(HashOf(codec.AppendQuota(nil, after[0])))
		after = after[1:]
	}
	var set registry.Quotas
	if q.Limits() {
		q.Namespace = strings.Clone(q.Namespace)
		s.Sum.Add(HashOf(codec.AppendQuota(nil, q)))
		set = registry.Quotas{q}
	}
	s.Quotas = slices.Concat(before, set, after)
}

// quota takes a quota from a snapshot.
func (b *builder) quota(q registry.Quota) error {
	if err := q.Validate(); err != nil {
		return fmt.Errorf("quota of namespace %q: %w", q.Namespace, err)
	}
	if q.ConfigBytes != 0 && b.state.Globals.Level < command.LevelHistory {
		return fmt.Errorf("quota of namespace %q limits configurations below feature level %d", q.Namespace, command.LevelHistory)
	}
	all := b.state.Quotas
	if !q.Limits() || len(all) > 0 && all[len(all)-1].Namespace >= q.Namespace {
		return fmt.Errorf("quota of namespace %q has no limit or is out of order", q.Namespace)
	}
	q.Namespace = strings.Clone(q.Namespace)
	b.state.Quotas = append(all, q)
	return nil
}
