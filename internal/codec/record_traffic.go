package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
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

// AppendMirror appends the record of a mirror.
func AppendMirror(b []byte, r *mirror.Mirror) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordMirror))
	value.WriteMirror(e, r)
	e.End(mark)
	return e.Buf
}

// AppendLoan appends the record of a loan.
func AppendLoan(b []byte, r *mirror.Loan) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordLoan))
	value.WriteLoan(e, r)
	e.End(mark)
	return e.Buf
}

// AppendKeep appends the record that keeps a mirror.
func AppendKeep(b []byte, r *mirror.Keep) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordKeep))
	value.WriteKeep(e, *r)
	e.End(mark)
	return e.Buf
}
