package state

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// SetMembers replaces the member records and keeps the digest.
func (s *State) SetMembers(next roster.Roster) {
	for _, m := range s.Members {
		s.Sum.Sub(HashOf(codec.AppendMember(nil, m)))
	}
	for _, m := range next {
		s.Sum.Add(HashOf(codec.AppendMember(nil, m)))
	}
	s.Members = next
}

// Refound makes the state that of a new cluster: it has another id and no members.
func (s *State) Refound(clusterID string) {
	s.SetMembers(nil)
	globals := s.Globals
	globals.ClusterID = clusterID
	s.setGlobals(globals)
}

// member takes a member's record from a snapshot.
func (b *builder) member(m roster.Record) error {
	all := b.state.Members
	if m.ID == "" || m.State == roster.Absent || len(all) > 0 && all[len(all)-1].ID >= m.ID {
		return fmt.Errorf("member %q has no id, has no state or is out of order", m.ID)
	}
	b.state.Members = append(all, m.Clone())
	return nil
}
