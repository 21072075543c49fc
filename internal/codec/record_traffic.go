package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// AppendStandingDrain appends the record of a standing drain.
func AppendStandingDrain(b []byte, r *standing.Rule) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordStandingDrain))
	value.WriteStandingDrain(e, r)
	e.End(mark)
	return e.Buf
}

// AppendFallback appends the record of a fallback.
func AppendFallback(b []byte, r *fallback.Rule) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordFallback))
	value.WriteFallback(e, *r)
	e.End(mark)
	return e.Buf
}
