package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// WriteStandingDrain writes the fields of a rule.
func WriteStandingDrain(e *wire.Encoder, r *standing.Rule) {
	e.Str(1, r.Namespace)
	e.Str(2, r.Group)
	e.Str(3, r.Service)
	WriteTexts(e, 4, r.Terms)
	e.Str(5, r.Reason)
	e.Str(6, r.Author)
	e.Int(7, r.Until)
	e.Int(8, r.Since)
	e.Uint(9, r.Index)
}

// ReadStandingDrain is the inverse of WriteStandingDrain. The selector is not parsed yet.
func ReadStandingDrain(d *wire.Decoder) standing.Rule {
	return standing.Rule{
		Selector: standing.Selector{Namespace: d.Str(1), Group: d.Str(2), Service: d.Str(3), Terms: ReadTexts(d, 4)},
		Reason:   d.Str(5), Author: d.Str(6), Until: d.Int(7), Since: d.Int(8), Index: d.Uint64(9),
	}
}
