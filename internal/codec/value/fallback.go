package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// WriteFallback writes the fields of a rule.
func WriteFallback(e *wire.Encoder, r fallback.Rule) {
	e.Str(1, r.Namespace)
	e.Str(2, r.Group)
	for _, source := range r.Sources {
		mark := e.Begin(3)
		e.Str(1, source.Namespace)
		e.Str(2, source.Group)
		e.End(mark)
	}
}

// ReadFallback is the inverse of WriteFallback. The rule is not checked yet.
func ReadFallback(d *wire.Decoder) fallback.Rule {
	r := fallback.Rule{Scope: fallback.Scope{Namespace: d.Str(1), Group: d.Str(2)}}
	for range d.Count(3) {
		outer, _ := d.Begin(3)
		r.Sources = append(r.Sources, fallback.Scope{Namespace: d.Str(1), Group: d.Str(2)})
		d.Finish("Scope", outer)
	}
	return r
}
