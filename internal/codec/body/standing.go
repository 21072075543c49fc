package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func writeStandingDrain(e *wire.Encoder, c standing.Change) {
	value.WriteStandingDrain(e, &c.Rule)
	e.Bool(10, c.End)
}

func readStandingDrain(d *wire.Decoder) standing.Change {
	return standing.Change{Rule: value.ReadStandingDrain(d), End: d.Bool(10)}
}
