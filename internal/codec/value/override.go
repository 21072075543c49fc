package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// WriteOverride writes the fields of an Override.
func WriteOverride(e *wire.Encoder, o *registry.Override) {
	WriteInstanceKey(e, o.Key)
	if o.Weight != nil {
		e.OptionalDouble(6, *o.Weight)
	}
	e.OptionalBool(7, o.Enabled)
	WriteMetadata(e, 8, o.Metadata)
	e.Str(9, o.Reason)
	e.Str(10, o.Author)
	e.Int(11, o.Until)
	e.Int(12, o.Since)
	e.Uint(13, o.Revision)
	if drain := o.Drain; drain != nil {
		mark := e.Begin(14)
		e.Bool(1, drain.Host)
		e.Str(2, drain.Reason)
		e.Str(3, drain.Author)
		e.Int(4, drain.Until)
		e.End(mark)
	}
}

// ReadOverride is the inverse of WriteOverride.
func ReadOverride(d *wire.Decoder) registry.Override {
	o := registry.Override{
		Key: ReadInstanceKey(d), Weight: d.OptionalDouble(6), Enabled: d.OptionalBool(7), Metadata: ReadMetadata(d, 8),
		Reason: d.Str(9), Author: d.Str(10), Until: d.Int(11), Since: d.Int(12), Revision: d.Uint64(13),
	}
	if outer, found := d.Begin(14); found {
		o.Drain = &registry.Drain{Host: d.Bool(1), Reason: d.Str(2), Author: d.Str(3), Until: d.Int(4)}
		d.Finish("Drain", outer)
	}
	return o
}

// WriteOrigin writes an origin as three fields from num on, and nothing for nil.
func WriteOrigin(e *wire.Encoder, num protowire.Number, o *registry.Origin) {
	if o != nil {
		e.Str(num, o.User)
		e.Str(num+1, o.Addr)
		e.Str(num+2, o.Agent)
	}
}

// ReadOrigin is the inverse of WriteOrigin, with the zero value for nil.
func ReadOrigin(d *wire.Decoder, num protowire.Number) registry.Origin {
	return registry.Origin{User: d.Str(num), Addr: d.Str(num + 1), Agent: d.Str(num + 2)}
}

// WriteNumber writes a Number message: a number that is present even when it is 0.
func WriteNumber(e *wire.Encoder, num protowire.Number, v uint64) {
	mark := e.Begin(num)
	e.Uint(1, v)
	e.End(mark)
}

// ReadNumber reads a Number message, which must be there and at most limit.
func ReadNumber(d *wire.Decoder, num protowire.Number, limit uint64) uint64 {
	outer, found := d.Begin(num)
	if !found {
		d.Fail("Number", uint64(num), "is missing")
		return 0
	}
	v := d.Uint(1, limit)
	d.Finish("Number", outer)
	return v
}
