package wire

import (
	"math"
	"strconv"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Decoder reads fields in canonical form from a string, of which all texts that it
// returns are parts: nothing is copied. A reading method takes the field when it comes
// next and returns the default otherwise; a field that nobody took is reported by
// finish as unknown or out of place. The first fault stays in Err, and after it every
// method returns defaults.
type Decoder struct {
	s   string
	pos int
	end int
	Err *Error
}

// NewDecoder returns a decoder of s.
func NewDecoder(s string) *Decoder { return &Decoder{s: s, end: len(s)} }

// Fail records a fault, unless there is one already, and skips the rest of the message.
func (d *Decoder) Fail(message string, field uint64, reason string) {
	if d.Err == nil {
		d.Err = &Error{Message: message, Field: field, Offset: d.pos, Reason: reason}
	}
	d.pos = d.end
}

// Varint reads a number in its shortest form.
func (d *Decoder) Varint() uint64 {
	if d.pos < d.end && d.s[d.pos] < 0x80 {
		d.pos++
		return uint64(d.s[d.pos-1])
	}
	var v uint64
	for i, shift := d.pos, 0; i < d.end && shift < 70; i, shift = i+1, shift+7 {
		c := d.s[i]
		if shift == 63 && c > 1 {
			break
		}
		v |= uint64(c&0x7f) << shift
		if c < 0x80 {
			if c == 0 && shift > 0 {
				break
			}
			d.pos = i + 1
			return v
		}
	}
	d.Fail("number", 0, "cut off, above 64 bits or not in its shortest form")
	return 0
}

// Has takes the tag of a field when it comes next.
func (d *Decoder) Has(num protowire.Number, typ protowire.Type) bool {
	if d.pos >= d.end {
		return false
	}
	want := protowire.EncodeTag(num, typ)
	if want < 0x80 {
		if d.s[d.pos] != byte(want) {
			return false
		}
		d.pos++
		return true
	}
	at := d.pos
	if d.Varint() == want {
		return true
	}
	if d.Err == nil {
		d.pos = at
	}
	return false
}

// Uint is a number of at most limit; an explicit 0 is not canonical.
func (d *Decoder) Uint(num protowire.Number, limit uint64) uint64 {
	if !d.Has(num, protowire.VarintType) {
		return 0
	}
	v := d.Varint()
	if d.Err == nil && (v == 0 || v > limit) {
		d.Fail("number", uint64(num), strconv.FormatUint(v, 10)+" is not in 1.."+strconv.FormatUint(limit, 10))
		return 0
	}
	return v
}

// Uint16 is a number of at most 16 bits.
func (d *Decoder) Uint16(num protowire.Number) uint16 { return uint16(d.Uint(num, math.MaxUint16)) }

// Uint32 is a number of at most 32 bits.
func (d *Decoder) Uint32(num protowire.Number) uint32 { return uint32(d.Uint(num, math.MaxUint32)) }

// Uint64 is any unsigned number.
func (d *Decoder) Uint64(num protowire.Number) uint64 { return d.Uint(num, math.MaxUint64) }

// Int is protobuf's int64.
func (d *Decoder) Int(num protowire.Number) int64 { return int64(d.Uint(num, math.MaxUint64)) }

// Bool is true when the field is there.
func (d *Decoder) Bool(num protowire.Number) bool { return d.Uint(num, 1) == 1 }

func (d *Decoder) fixed64(num protowire.Number) (v uint64, found bool) {
	if !d.Has(num, protowire.Fixed64Type) {
		return 0, false
	}
	if d.end-d.pos < 8 {
		d.Fail("float", uint64(num), "cut off")
		return 0, false
	}
	for i := 7; i >= 0; i-- {
		v = v<<8 | uint64(d.s[d.pos+i])
	}
	d.pos += 8
	return v, true
}

// Double is a float; an explicit +0 is not canonical.
func (d *Decoder) Double(num protowire.Number) float64 {
	bits, found := d.fixed64(num)
	if found && bits == 0 {
		d.Fail("float", uint64(num), "default value spelled out")
	}
	return math.Float64frombits(bits)
}

// length reads the length of a text or message and checks it against what is there.
func (d *Decoder) length(num protowire.Number) int {
	n := d.Varint()
	if n > uint64(d.end-d.pos) {
		d.Fail("length", uint64(num), strconv.FormatUint(n, 10)+" bytes announced, "+strconv.Itoa(d.end-d.pos)+" there")
		return 0
	}
	return int(n)
}

// text is a part of the input after a tag that was taken.
func (d *Decoder) text(num protowire.Number) string {
	n := d.length(num)
	s := d.s[d.pos : d.pos+n]
	d.pos += n
	if !utf8.ValidString(s) {
		d.Fail("text", uint64(num), "is not UTF-8")
		return ""
	}
	return s
}

// Str is a text; an explicit empty one is not canonical.
func (d *Decoder) Str(num protowire.Number) string {
	if !d.Has(num, protowire.BytesType) {
		return ""
	}
	s := d.text(num)
	if s == "" {
		d.Fail("text", uint64(num), "default value spelled out")
	}
	return s
}

// Bytes is Str for bytes that need not be UTF-8.
func (d *Decoder) Bytes(num protowire.Number) string {
	if !d.Has(num, protowire.BytesType) {
		return ""
	}
	n := d.length(num)
	if n == 0 {
		d.Fail("bytes", uint64(num), "default value spelled out")
	}
	d.pos += n
	return d.s[d.pos-n : d.pos]
}

// Begin enters a message field when it comes next. finish needs the returned end.
func (d *Decoder) Begin(num protowire.Number) (outer int, found bool) {
	if !d.Has(num, protowire.BytesType) {
		return 0, false
	}
	n := d.length(num)
	outer = d.end
	d.end = d.pos + n
	return outer, d.Err == nil
}

// Finish leaves a message: whatever of it was not taken is a fault.
func (d *Decoder) Finish(message string, outer int) {
	if d.Err == nil && d.pos != d.end {
		at := d.pos
		field := d.Varint() >> 3
		d.pos = at
		d.Fail(message, field, "unknown field, or one that is repeated or out of place")
	}
	d.end = outer
}

// Count is how many fields num of message type follow one another from here.
func (d *Decoder) Count(num protowire.Number) int {
	ahead, n := *d, 0
	for ahead.Err == nil && ahead.Has(num, protowire.BytesType) {
		ahead.pos += ahead.length(num)
		n++
	}
	return n
}

func (d *Decoder) Digest(num protowire.Number) (v registry.Digest) {
	if !d.Has(num, protowire.BytesType) {
		d.Fail("digest", uint64(num), "is missing")
		return v
	}
	n := d.length(num)
	if n != len(v) {
		d.Fail("digest", uint64(num), "does not have 16 bytes")
		return v
	}
	copy(v[:], d.s[d.pos:d.pos+n])
	d.pos += n
	return v
}

func (d *Decoder) OptionalBool(num protowire.Number) *bool {
	if !d.Has(num, protowire.VarintType) {
		return nil
	}
	v := d.Varint()
	if d.Err == nil && v > 1 {
		d.Fail("bool", uint64(num), "is neither 0 nor 1")
	}
	b := v == 1
	return &b
}

func (d *Decoder) OptionalDouble(num protowire.Number) *float64 {
	bits, found := d.fixed64(num)
	if !found {
		return nil
	}
	v := math.Float64frombits(bits)
	return &v
}

// Close ends the outermost message: whatever of it was not taken is a fault.
func (d *Decoder) Close(message string) { d.Finish(message, d.end) }

// More reports whether the current message has unread bytes.
func (d *Decoder) More() bool { return d.pos != d.end }

// Peek returns the number of the next field without taking it.
func (d *Decoder) Peek() uint64 {
	at := d.pos
	field := d.Varint() >> 3
	d.pos = at
	return field
}

// Cut splits the first length-prefixed item off s.
func Cut(s string) (item, rest string, err error) {
	d := NewDecoder(s)
	n := d.length(0)
	if d.Err != nil {
		return "", "", d.Err
	}
	return s[d.pos : d.pos+n], s[d.pos+n:], nil
}
