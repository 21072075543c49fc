package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// AppendOverride appends the record of an override.
func AppendOverride(b []byte, o *registry.Override) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordOverride))
	value.WriteOverride(e, o)
	e.Uint(15, o.EnabledAt)
	e.Uint(16, o.ValuesAt)
	e.End(mark)
	return e.Buf
}

func readOverride(d *wire.Decoder) *registry.Override {
	o := value.ReadOverride(d)
	o.EnabledAt = d.Uint64(15)
	o.ValuesAt = d.Uint64(16)
	return &o
}

// AppendEvent appends the record of an event of the timeline.
func AppendEvent(b []byte, v *timeline.Event) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordEvent))
	value.WriteInstanceKey(e, v.In(v.Service))
	e.Uint(6, v.Seq)
	e.Uint(7, v.Index)
	e.Int(8, v.Time)
	e.Uint(9, uint64(v.Kind))
	e.Uint(10, uint64(v.Cause))
	e.Uint(11, uint64(v.SilentMs))
	value.WriteOrigin(e, 12, v.Origin)
	e.Str(15, v.Detail)
	e.Str(16, v.Reason)
	e.End(mark)
	return e.Buf
}

func readEvent(d *wire.Decoder) *timeline.Event {
	key := value.ReadInstanceKey(d)
	return &timeline.Event{
		Service: key.Service, Address: key.Address(), Seq: d.Uint64(6), Index: d.Uint64(7), Time: d.Int(8),
		Kind:     timeline.Kind(d.Uint(9, uint64(timeline.KindEnd-1))),
		Cause:    timeline.Cause(d.Uint(10, uint64(timeline.CauseEnd-1))),
		SilentMs: d.Uint32(11), Origin: readOptionalOrigin(d, 12), Detail: d.Str(15), Reason: d.Str(16),
	}
}

func readOptionalOrigin(d *wire.Decoder, num protowire.Number) *registry.Origin {
	o := value.ReadOrigin(d, num)
	if o == (registry.Origin{}) {
		return nil
	}
	kept := o // only an origin that is there goes to the heap
	return &kept
}

// AppendMinute appends the record of a minute's counts: that of kind k is field k+1.
func AppendMinute(b []byte, m *timeline.Minute) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordMinute))
	e.Int(1, m.Start)
	for k := timeline.Registered; k < timeline.KindEnd; k++ {
		e.Uint(protowire.Number(k+1), uint64(m.Counts[k]))
	}
	e.End(mark)
	return e.Buf
}

func readMinute(d *wire.Decoder) *timeline.Minute {
	m := &timeline.Minute{Start: d.Int(1)}
	for k := timeline.Registered; k < timeline.KindEnd; k++ {
		m.Counts[k] = d.Uint32(protowire.Number(k + 1))
	}
	return m
}
