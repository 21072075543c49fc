package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
)

// WriteDraft writes the fields of that record, which its command holds too.
func WriteDraft(e *wire.Encoder, d *config.Draft) {
	WriteOrigin(e, 1, &d.Author)
	WriteConfigOps(e, 4, d.Ops)
	e.Str(5, d.Reason)
	e.Str(6, d.Owner)
	e.Uint(7, d.ID)
	e.Int(8, d.Time)
	e.Uint(9, d.AsOf)
}

// ReadDraft is the inverse of WriteDraft.
func ReadDraft(d *wire.Decoder) config.Draft {
	return config.Draft{
		Author: ReadOrigin(d, 1), Ops: ReadConfigOps(d, 4), Reason: d.Str(5), Owner: d.Str(6),
		ID: d.Uint64(7), Time: d.Int(8), AsOf: d.Uint64(9),
	}
}

// WriteDraftChange writes the fields of that command.
func WriteDraftChange(e *wire.Encoder, c draft.Change) {
	mark := e.Begin(1)
	WriteDraft(e, &c.Draft)
	e.End(mark)
	e.Uint(2, c.Discard)
	e.Uint(3, c.Replaces)
}

// ReadDraftChange is the inverse of WriteDraftChange.
func ReadDraftChange(d *wire.Decoder) (c draft.Change) {
	outer, found := d.Begin(1)
	if !found {
		d.Fail("ConfigDraftChange", 1, "is missing")
		return c
	}
	c.Draft = ReadDraft(d)
	d.Finish("ConfigDraft", outer)
	c.Discard = d.Uint64(2)
	c.Replaces = d.Uint64(3)
	return c
}
