package command

import "github.com/rollcall-io/rollcall/internal/registry/roster"

// MembersSet writes member records, all or none, by the rules of roster.Roster.With. Only
// the leader proposes it.
type MembersSet struct{ Records []roster.Record }

// CommandKind is KindMembersSet.
func (MembersSet) CommandKind() Kind { return KindMembersSet }
