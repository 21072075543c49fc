package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
)

func writeConfigWrite(e *wire.Encoder, c config.Write) {
	value.WriteOrigin(e, 1, &c.Author)
	value.WriteConfigOps(e, 4, c.Ops)
	e.Str(5, c.Reason)
	for _, b := range c.Bounds {
		mark := e.Begin(6)
		e.Str(1, b.Namespace)
		e.Bool(2, b.OnlyHistory)
		e.Int(3, b.Bytes)
		e.Bool(4, b.Purges)
		e.End(mark)
	}
	e.Uint(7, c.Draft)
}

func readConfigWrite(d *wire.Decoder) config.Write {
	c := config.Write{Author: value.ReadOrigin(d, 1)}
	c.Ops = value.ReadConfigOps(d, 4)
	c.Reason = d.Str(5)
	for range d.Count(6) {
		outer, _ := d.Begin(6)
		c.Bounds = append(c.Bounds, config.Bound{Scope: config.Scope{Namespace: d.Str(1), OnlyHistory: d.Bool(2)}, Bytes: d.Int(3), Purges: d.Bool(4)})
		d.Finish("ConfigBound", outer)
	}
	c.Draft = d.Uint64(7)
	return c
}

func writeConfigHold(e *wire.Encoder, c config.HoldChange) { e.Bool(1, c.Release) }

func readConfigHold(d *wire.Decoder) config.HoldChange { return config.HoldChange{Release: d.Bool(1)} }
