package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// WriteMember writes a member's record in fields 1 to 8.
func WriteMember(e *wire.Encoder, m roster.Record) {
	e.Str(1, m.ID)
	e.Str(2, m.Incarnation)
	e.Str(3, m.Address)
	e.Uint(4, uint64(m.State))
	e.Uint(5, uint64(m.Level))
	e.Str(6, m.Version)
	e.Int(7, m.Since)
	e.Uint(8, m.Revision)
}

// ReadMember reads a member's record in fields 1 to 8.
func ReadMember(d *wire.Decoder) roster.Record {
	return roster.Record{
		ID: d.Str(1), Incarnation: d.Str(2), Address: d.Str(3), State: roster.State(d.Uint(4, uint64(roster.Removed))),
		Level: d.Uint32(5), Version: d.Str(6), Since: d.Int(7), Revision: d.Uint64(8),
	}
}
