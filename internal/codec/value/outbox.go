package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// WriteSubscribe writes a webhook's name and filter in fields 1 to 3.
func WriteSubscribe(e *wire.Encoder, s outbox.Subscribe) {
	e.Str(1, s.Name)
	e.Uint(2, uint64(s.Kinds))
	WriteTexts(e, 3, s.Namespaces)
}

// ReadSubscribe reads a webhook's name and filter in fields 1 to 3.
func ReadSubscribe(d *wire.Decoder) outbox.Subscribe {
	return outbox.Subscribe{Name: d.Str(1), Filter: outbox.Filter{Kinds: outbox.Kinds(d.Uint32(2)), Namespaces: ReadTexts(d, 3)}}
}

// WriteProgress writes a WebhookProgress, even an empty one.
func WriteProgress(e *wire.Encoder, num protowire.Number, p outbox.Progress) {
	mark := e.Begin(num)
	e.Uint(1, p.Position)
	e.Uint(2, p.Delivered)
	e.Uint(3, p.Announced)
	e.Int(4, p.Pace)
	e.End(mark)
}

// ReadProgress reads a WebhookProgress, which must be there.
func ReadProgress(d *wire.Decoder, num protowire.Number) (p outbox.Progress) {
	outer, found := d.Begin(num)
	if !found {
		d.Fail("WebhookProgress", uint64(num), "is missing")
		return p
	}
	p = outbox.Progress{Position: d.Uint64(1), Delivered: d.Uint64(2), Announced: d.Uint64(3), Pace: d.Int(4)}
	d.Finish("WebhookProgress", outer)
	return p
}

// WriteTexts writes a repeated Text.
func WriteTexts(e *wire.Encoder, num protowire.Number, texts []string) {
	for i := range texts {
		WriteOptionalText(e, num, &texts[i])
	}
}

// ReadTexts reads a repeated Text.
func ReadTexts(d *wire.Decoder, num protowire.Number) (texts []string) {
	for range d.Count(num) {
		if text := ReadOptionalText(d, num); text != nil {
			texts = append(texts, *text)
		}
	}
	return texts
}
