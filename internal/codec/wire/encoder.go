// Package wire writes and reads protobuf fields in canonical form.
package wire

import (
	"encoding/binary"
	"math"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Encoder appends fields in canonical form. Callers name fields in ascending order.
// The first value without an encoding stays in Err; what follows is ignored.
type Encoder struct {
	Buf []byte
	Err error
}

// Tag writes the number and type of a field; the caller appends its value.
func (e *Encoder) Tag(num protowire.Number, typ protowire.Type) {
	e.Buf = binary.AppendUvarint(e.Buf, protowire.EncodeTag(num, typ))
}

// appendHead appends a tag and the number or length that follows it. Unlike protowire's, the varint
// of encoding/binary is inlined.
func appendHead(b []byte, num protowire.Number, typ protowire.Type, v uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(num)<<3|uint64(typ)), v)
}

// Uint writes a number, and nothing for 0.
func (e *Encoder) Uint(num protowire.Number, v uint64) {
	if v != 0 {
		e.Buf = appendHead(e.Buf, num, protowire.VarintType, v)
	}
}

// Int writes an int64 as protobuf's int64 does, and nothing for 0.
func (e *Encoder) Int(num protowire.Number, v int64) { e.Uint(num, uint64(v)) }

// Bool writes true, and nothing for false.
func (e *Encoder) Bool(num protowire.Number, v bool) {
	if v {
		e.Uint(num, 1)
	}
}

// Double writes a float, and nothing for +0. The bits are kept, NaN's too.
func (e *Encoder) Double(num protowire.Number, v float64) {
	if math.Float64bits(v) == 0 {
		return
	}
	e.Tag(num, protowire.Fixed64Type)
	e.Buf = protowire.AppendFixed64(e.Buf, math.Float64bits(v))
}

// Str writes a text, and nothing for an empty one.
func (e *Encoder) Str(num protowire.Number, s string) {
	if s == "" {
		return
	}
	if !utf8.ValidString(s) && e.Err == nil {
		e.Err = Unencodable("text", s, "is not UTF-8")
	}
	e.Buf = append(appendHead(e.Buf, num, protowire.BytesType, uint64(len(s))), s...)
}

// Bytes writes bytes that need not be UTF-8, unless there are none.
func (e *Encoder) Bytes(num protowire.Number, s string) {
	if s != "" {
		e.Tag(num, protowire.BytesType)
		e.Buf = protowire.AppendString(e.Buf, s)
	}
}

// Begin opens a message field and returns the mark that end needs. One byte is kept
// for the length: most messages here are shorter than 128 bytes.
func (e *Encoder) Begin(num protowire.Number) int {
	e.Tag(num, protowire.BytesType)
	e.Buf = append(e.Buf, 0)
	return len(e.Buf)
}

// End closes the message opened at mark and moves its bytes when the length needs
// more than the byte that begin left.
func (e *Encoder) End(mark int) {
	size := len(e.Buf) - mark
	if more := protowire.SizeVarint(uint64(size)) - 1; more > 0 {
		e.Buf = append(e.Buf, "\x00\x00\x00\x00\x00\x00\x00\x00\x00"[:more]...)
		copy(e.Buf[mark+more:], e.Buf[mark:mark+size])
	}
	binary.AppendUvarint(e.Buf[:mark-1], uint64(size))
}

// Digest writes a digest as a bytes field of exactly 16, zeros included.
func (e *Encoder) Digest(num protowire.Number, v registry.Digest) {
	e.Tag(num, protowire.BytesType)
	e.Buf = protowire.AppendBytes(e.Buf, v[:])
}

// OptionalDouble writes a float that is given, +0 included.
func (e *Encoder) OptionalDouble(num protowire.Number, v float64) {
	e.Tag(num, protowire.Fixed64Type)
	e.Buf = protowire.AppendFixed64(e.Buf, math.Float64bits(v))
}

func (e *Encoder) OptionalBool(num protowire.Number, v *bool) {
	if v == nil {
		return
	}
	e.Tag(num, protowire.VarintType)
	e.Buf = append(e.Buf, byte(protowire.EncodeBool(*v)))
}
