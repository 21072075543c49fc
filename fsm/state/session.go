package state

import (
	"cmp"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// SessionMark is the key of a mark of sessions: of one that was closed, by id, or of the
// former starts of a node, whose newest epoch is the mark's value. With both ID and Node the
// value is the sequence number of a session that publishes nothing.
type SessionMark struct{ ID, Node string }

// Compare orders marks by session, then by node.
func (a SessionMark) Compare(b SessionMark) int {
	return cmp.Or(strings.Compare(a.ID, b.ID), strings.Compare(a.Node, b.Node))
}

// AppendCovered appends the record of a key's waiting owners.
func AppendCovered(b []byte, key registry.InstanceKey, list []table.Claim) []byte {
	claims := make([]codec.Claim, len(list))
	for i := range list {
		claims[i] = codec.Claim{Session: list[i].Session, Spec: list[i].Spec, Until: list[i].Until}
	}
	return codec.AppendCovered(b, key, claims)
}

// AppendMark appends the record of a mark of sessions.
func AppendMark(b []byte, key SessionMark, until int64, epoch uint64) []byte {
	return codec.AppendSessionMark(b, codec.SessionMark{ID: key.ID, Node: key.Node, Epoch: epoch, Until: until})
}
