package value

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
)

// WriteConfig writes fields 1 to 14, which an operation and a version of a configuration share.
func WriteConfig(e *wire.Encoder, k config.Key, g config.Gray, v *config.Value) {
	for i, text := range configTexts(&k, &g, v) {
		e.Str(protowire.Number(i+1), *text)
	}
}

// ReadConfig is the inverse of WriteConfig.
func ReadConfig(d *wire.Decoder) (k config.Key, g config.Gray, v config.Value) {
	for i, text := range configTexts(&k, &g, &v) {
		*text = d.Str(protowire.Number(i + 1))
	}
	return k, g, v
}

// WriteConfigOps writes the operations of a write or of a draft as a repeated field.
func WriteConfigOps(e *wire.Encoder, num protowire.Number, ops []config.Op) {
	for i := range ops {
		op := &ops[i]
		mark := e.Begin(num)
		WriteConfig(e, op.Key, op.Gray, &op.Value)
		e.Uint(15, uint64(op.Action))
		e.Uint(16, uint64(op.Keep))
		e.Str(17, op.IfMD5)
		if op.IfRevision != nil {
			WriteNumber(e, 18, *op.IfRevision)
		}
		WriteCause(e, 19, op.Cause)
		e.Uint(22, op.Through)
		if op.AsOf != nil {
			WriteNumber(e, 23, *op.AsOf)
		}
		e.End(mark)
	}
}

// ReadConfigOps is the inverse of WriteConfigOps.
func ReadConfigOps(d *wire.Decoder, num protowire.Number) (ops []config.Op) {
	for range d.Count(num) {
		var op config.Op
		outer, _ := d.Begin(num)
		op.Key, op.Gray, op.Value = ReadConfig(d)
		op.Action, op.Keep = config.Action(d.Uint(15, uint64(config.Trim))), config.Fields(d.Uint(16, uint64(config.AllFields)))
		op.IfMD5 = d.Str(17)
		if d.Count(18) > 0 {
			op.IfRevision = new(ReadNumber(d, 18, math.MaxUint64))
		}
		op.Cause, op.Through = ReadCause(d, 19), d.Uint64(22)
		if d.Count(23) > 0 {
			op.AsOf = new(ReadNumber(d, 23, math.MaxUint64))
		}
		d.Finish("ConfigOp", outer)
		ops = append(ops, op)
	}
	return ops
}

// WriteCause writes a cause in three fields from first on.
func WriteCause(e *wire.Encoder, first protowire.Number, c config.Cause) {
	e.Uint(first, uint64(c.Kind))
	e.Uint(first+1, c.From)
	e.Str(first+2, c.Gray)
}

// ReadCause is the inverse of WriteCause.
func ReadCause(d *wire.Decoder, first protowire.Number) config.Cause {
	return config.Cause{Kind: config.CauseKind(d.Uint(first, uint64(config.Cloned))), From: d.Uint64(first + 1), Gray: d.Str(first + 2)}
}

func configTexts(k *config.Key, g *config.Gray, v *config.Value) [14]*string {
	return [...]*string{
		&k.Namespace, &k.Group, &k.DataID, &g.Name, &g.Rule, &v.Content, &v.EncryptedDataKey,
		&v.Type, &v.AppName, &v.Desc, &v.Use, &v.Effect, &v.Schema, &v.Tags,
	}
}
