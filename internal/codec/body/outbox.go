package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

func writeAdvance(e *wire.Encoder, c outbox.Advance) {
	e.Str(1, c.Name)
	value.WriteProgress(e, 2, c.Progress)
}

func readAdvance(d *wire.Decoder) outbox.Advance {
	return outbox.Advance{Name: d.Str(1), Progress: value.ReadProgress(d, 2)}
}

func writeSighting(e *wire.Encoder, c outbox.Sighting) {
	e.Str(1, c.Member)
	e.Uint(2, uint64(c.Presence))
}

func readSighting(d *wire.Decoder) outbox.Sighting {
	return outbox.Sighting{Member: d.Str(1), Presence: outbox.Presence(d.Uint(2, uint64(outbox.Removed)))}
}
