package body

import (
	"math"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
)

func writeConfigWrite(e *wire.Encoder, c config.Write) {
	value.WriteOrigin(e, 1, &c.Author)
	for i := range c.Ops {
		op := &c.Ops[i]
		mark := e.Begin(4)
		value.WriteConfig(e, op.Key, op.Gray, &op.Value)
		e.Uint(15, uint64(op.Action))
		e.Uint(16, uint64(op.Keep))
		e.Str(17, op.IfMD5)
		if op.IfRevision != nil {
			value.WriteNumber(e, 18, *op.IfRevision)
		}
		value.WriteCause(e, 19, op.Cause)
		e.Uint(22, op.Through)
		e.End(mark)
	}
	e.Str(5, c.Reason)
	for _, b := range c.Bounds {
		mark := e.Begin(6)
		e.Str(1, b.Namespace)
		e.Bool(2, b.OnlyHistory)
		e.Int(3, b.Bytes)
		e.Bool(4, b.Purges)
		e.End(mark)
	}
}

func readConfigWrite(d *wire.Decoder) config.Write {
	c := config.Write{Author: value.ReadOrigin(d, 1)}
	for range d.Count(4) {
		var op config.Op
		outer, _ := d.Begin(4)
		op.Key, op.Gray, op.Value = value.ReadConfig(d)
		op.Action, op.Keep = config.Action(d.Uint(15, uint64(config.Trim))), config.Fields(d.Uint(16, uint64(config.AllFields)))
		op.IfMD5 = d.Str(17)
		if d.Count(18) > 0 {
			op.IfRevision = new(value.ReadNumber(d, 18, math.MaxUint64))
		}
		op.Cause, op.Through = value.ReadCause(d, 19), d.Uint64(22)
		d.Finish("ConfigOp", outer)
		c.Ops = append(c.Ops, op)
	}
	c.Reason = d.Str(5)
	for range d.Count(6) {
		outer, _ := d.Begin(6)
		c.Bounds = append(c.Bounds, config.Bound{Scope: config.Scope{Namespace: d.Str(1), OnlyHistory: d.Bool(2)}, Bytes: d.Int(3), Purges: d.Bool(4)})
		d.Finish("ConfigBound", outer)
	}
	return c
}

func writeConfigHold(e *wire.Encoder, c config.HoldChange) { e.Bool(1, c.Release) }

func readConfigHold(d *wire.Decoder) config.HoldChange { return config.HoldChange{Release: d.Bool(1)} }
