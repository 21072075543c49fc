package body

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeRegister(e *wire.Encoder, c command.Register) {
	value.WriteServiceKey(e, c.Service)
	mark := e.Begin(3)
	value.WriteSpec(e, &c.Spec)
	e.End(mark)
	e.Bool(4, c.FromBeat)
	writeFields(e, 5, c.Named)
	e.Bool(6, c.OverGRPC)
}

func readRegister(d *wire.Decoder) command.Register {
	var c command.Register
	c.Service = value.ReadServiceKey(d)
	value.ReadNestedSpec(d, &c.Spec)
	c.FromBeat = d.Bool(4)
	c.Named = readFields(d, 5)
	c.OverGRPC = d.Bool(6)
	return c
}

func writeUpdate(e *wire.Encoder, c command.Update) {
	value.WriteServiceKey(e, c.Service)
	mark := e.Begin(3)
	value.WriteSpec(e, &c.Spec)
	e.End(mark)
	writeFields(e, 5, c.Named)
}

func readUpdate(d *wire.Decoder) command.Update {
	var c command.Update
	c.Service = value.ReadServiceKey(d)
	value.ReadNestedSpec(d, &c.Spec)
	c.Named = readFields(d, 5)
	return c
}

func writeFields(e *wire.Encoder, num protowire.Number, f command.Fields) {
	if f > command.AllFields && e.Err == nil {
		e.Err = wire.Unencodable("named", "", "is not a set of an instance's fields")
	}
	e.Uint(num, uint64(f))
}

func readFields(d *wire.Decoder, num protowire.Number) command.Fields {
	return command.Fields(d.Uint(num, uint64(command.AllFields)))
}

func writeDeregister(e *wire.Encoder, c command.Deregister) {
	value.WriteInstanceKey(e, c.Key)
	value.WriteKind(e, 6, c.Kind)
	e.Bool(7, c.ByClient)
	e.Str(8, c.ClientIP)
	writeCall(e, 9, c.Call)
}

func readDeregister(d *wire.Decoder) command.Deregister {
	return command.Deregister{
		Key: value.ReadInstanceKey(d), Kind: value.ReadKind(d, 6), ByClient: d.Bool(7), ClientIP: d.Str(8), Call: readCall(d, 9),
	}
}

// writeCall writes two fields from num on.
func writeCall(e *wire.Encoder, num protowire.Number, c command.Call) {
	e.Uint(num, c.Index)
	e.Bool(num+1, c.AtLeast)
}

func readCall(d *wire.Decoder, num protowire.Number) command.Call {
	return command.Call{Index: d.Uint64(num), AtLeast: d.Bool(num + 1)}
}

// patch writes the optional fields 6 to 10 only when they are given, defaults included.
func writePatch(e *wire.Encoder, c command.Patch) {
	value.WriteInstanceKey(e, c.Key)
	if c.Weight != nil {
		e.OptionalDouble(6, *c.Weight)
	}
	e.OptionalBool(7, c.Enabled)
	e.OptionalBool(8, c.Healthy)
	value.WriteOptionalText(e, 9, c.App)
	if c.Metadata != nil {
		mark := e.Begin(10)
		value.WriteMetadata(e, 1, *c.Metadata)
		e.End(mark)
	}
	e.Bool(11, c.Merge)
	writeFields(e, 12, c.Named)
	e.Bool(13, c.Lasting)
}

func readPatch(d *wire.Decoder) command.Patch {
	c := command.Patch{Key: value.ReadInstanceKey(d), Weight: d.OptionalDouble(6)}
	c.Enabled = d.OptionalBool(7)
	c.Healthy = d.OptionalBool(8)
	c.App = value.ReadOptionalText(d, 9)
	if outer, found := d.Begin(10); found {
		m := value.ReadMetadata(d, 1)
		c.Metadata = &m
		d.Finish("MetadataSet", outer)
	}
	c.Merge = d.Bool(11)
	c.Named = readFields(d, 12)
	c.Lasting = d.Bool(13)
	return c
}

func writeMetadataBatch(e *wire.Encoder, c command.MetadataBatch) {
	value.WriteServiceKey(e, c.Service)
	e.Bool(3, c.Delete)
	value.WriteKind(e, 4, c.Kind)
	for _, t := range c.Targets {
		mark := e.Begin(5)
		e.Str(1, t.Cluster)
		e.Str(2, t.IP)
		e.Uint(3, uint64(t.Port))
		e.Bool(4, t.Ephemeral)
		e.End(mark)
	}
	value.WriteMetadata(e, 6, c.Metadata)
	e.Bool(7, c.Lasting)
}

func readMetadataBatch(d *wire.Decoder) command.MetadataBatch {
	c := command.MetadataBatch{Service: value.ReadServiceKey(d), Delete: d.Bool(3), Kind: value.ReadKind(d, 4)}
	if n := d.Count(5); n > 0 {
		c.Targets = make([]registry.Target, 0, n)
		for range n {
			outer, _ := d.Begin(5)
			t := registry.Target{Address: registry.Address{Cluster: d.Str(1), IP: d.Str(2), Port: d.Uint16(3)}}
			t.Ephemeral = d.Bool(4)
			d.Finish("Target", outer)
			c.Targets = append(c.Targets, t)
		}
	}
	c.Metadata = value.ReadMetadata(d, 6)
	c.Lasting = d.Bool(7)
	return c
}

func writeOverrideSet(e *wire.Encoder, c command.OverrideSet) {
	value.WriteOverride(e, &c.Override)
	e.Bool(17, c.KeepsEnabled)
	e.Bool(18, c.KeepsValues)
}

func readOverrideSet(d *wire.Decoder) command.OverrideSet {
	return command.OverrideSet{Override: value.ReadOverride(d), KeepsEnabled: d.Bool(17), KeepsValues: d.Bool(18)}
}

func writeOverrideClear(e *wire.Encoder, c command.OverrideClear) { value.WriteInstanceKey(e, c.Key) }

func readOverrideClear(d *wire.Decoder) command.OverrideClear {
	return command.OverrideClear{Key: value.ReadInstanceKey(d)}
}

func writeOverrideExpire(e *wire.Encoder, c command.OverrideExpire) {
	e.Uint(1, c.Term)
	e.Int(2, c.Now)
}

func readOverrideExpire(d *wire.Decoder) command.OverrideExpire {
	return command.OverrideExpire{Term: d.Uint64(1), Now: d.Int(2)}
}
