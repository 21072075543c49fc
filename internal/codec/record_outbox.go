package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// AppendOutbox appends a record of the webhooks' outbox.
func AppendOutbox(b []byte, r outbox.Record) []byte {
	e := &wire.Encoder{Buf: b}
	var mark int
	switch r := r.(type) {
	case *outbox.Head:
		mark = e.Begin(protowire.Number(RecordOutboxHead))
		e.Uint(1, r.LastSeq)
		value.WriteTexts(e, 2, r.Lost)
	case *outbox.Hook:
		mark = e.Begin(protowire.Number(RecordWebhook))
		value.WriteSubscribe(e, outbox.Subscribe{Name: r.Name, Filter: r.Filter})
		value.WriteProgress(e, 4, r.Progress)
		e.Uint(5, r.Skipped)
		e.Int(6, r.SkippedAt)
	case *outbox.Event:
		mark = e.Begin(protowire.Number(RecordWebhookEvent))
		writeWebhookEvent(e, r)
	case *outbox.Outage:
		mark = e.Begin(protowire.Number(RecordOutage))
		value.WriteServiceKey(e, r.Service)
		e.Int(3, r.Since)
		e.Str(4, r.Cause)
	case *outbox.Gap:
		mark = e.Begin(protowire.Number(RecordGap))
		value.WriteServiceKey(e, r.Service)
		e.Int(3, r.Since)
		e.Str(4, r.Cause)
		e.Int(5, r.Until)
		e.Bool(6, r.Deleted)
	}
	e.End(mark)
	return e.Buf
}

func readOutbox(d *wire.Decoder, kind RecordKind) outbox.Record {
	switch kind {
	case RecordOutboxHead:
		return &outbox.Head{LastSeq: d.Uint64(1), Lost: value.ReadTexts(d, 2)}
	case RecordWebhook:
		s := value.ReadSubscribe(d)
		return &outbox.Hook{Name: s.Name, Filter: s.Filter, Progress: value.ReadProgress(d, 4), Skipped: d.Uint64(5), SkippedAt: d.Int(6)}
	case RecordWebhookEvent:
		return readWebhookEvent(d)
	case RecordGap:
		return &outbox.Gap{Service: value.ReadServiceKey(d), Since: d.Int(3), Cause: d.Str(4), Until: d.Int(5), Deleted: d.Bool(6)}
	}
	return &outbox.Outage{Service: value.ReadServiceKey(d), Since: d.Int(3), Cause: d.Str(4)}
}

func writeWebhookEvent(e *wire.Encoder, v *outbox.Event) {
	e.Uint(1, v.Seq)
	e.Uint(2, v.Index)
	e.Int(3, v.Time)
	e.Uint(4, uint64(v.Kind))
	e.Str(5, v.Namespace)
	e.Str(6, v.Group)
	e.Str(7, v.Name)
	e.Str(8, v.Gray)
	e.Uint(9, v.Revision)
	e.Str(10, v.Instance.Cluster)
	e.Str(11, v.Instance.IP)
	e.Uint(12, uint64(v.Instance.Port))
	e.Int(13, v.Until)
	e.Int(14, v.Since)
	e.Str(15, v.User)
	e.Str(16, v.Addr)
	e.Str(17, v.Reason)
	e.Str(18, v.Cause)
	e.Str(19, v.Selector)
	e.Str(20, v.From)
	e.Str(21, v.To)
	e.Uint(22, v.Draft)
	e.Str(23, v.Drafter)
}

func readWebhookEvent(d *wire.Decoder) *outbox.Event {
	return &outbox.Event{
		Seq: d.Uint64(1), Stamp: outbox.Stamp{Index: d.Uint64(2), Time: d.Int(3)}, Kind: outbox.Kind(d.Uint(4, uint64(outbox.KindEnd-1))),
		Namespace: d.Str(5), Group: d.Str(6), Name: d.Str(7), Gray: d.Str(8), Revision: d.Uint64(9),
		Instance: registry.Address{Cluster: d.Str(10), IP: d.Str(11), Port: d.Uint16(12)},
		Until:    d.Int(13), Since: d.Int(14), User: d.Str(15), Addr: d.Str(16), Reason: d.Str(17), Cause: d.Str(18),
		Selector: d.Str(19), From: d.Str(20), To: d.Str(21), Draft: d.Uint64(22), Drafter: d.Str(23),
	}
}
