package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeSwitchSet(e *wire.Encoder, c command.SwitchSet) {
	e.Str(1, c.Entry)
	e.Str(2, c.Value)
}

func readSwitchSet(d *wire.Decoder) command.SwitchSet {
	return command.SwitchSet{Entry: d.Str(1), Value: d.Str(2)}
}

func writeNamespaceCreate(e *wire.Encoder, c command.NamespaceCreate) {
	value.WriteNamespace(e, c.Namespace)
}

func readNamespaceCreate(d *wire.Decoder) command.NamespaceCreate {
	return command.NamespaceCreate{Namespace: value.ReadNamespace(d)}
}

func writeNamespaceUpdate(e *wire.Encoder, c command.NamespaceUpdate) {
	value.WriteNamespace(e, c.Namespace)
}

func readNamespaceUpdate(d *wire.Decoder) command.NamespaceUpdate {
	return command.NamespaceUpdate{Namespace: value.ReadNamespace(d)}
}

func writeNamespaceDelete(e *wire.Encoder, c command.NamespaceDelete) {
	e.Str(1, c.ID)
	e.Bool(2, c.Confirmed)
	e.Bool(3, c.Cautious)
}

func readNamespaceDelete(d *wire.Decoder) command.NamespaceDelete {
	return command.NamespaceDelete{ID: d.Str(1), Confirmed: d.Bool(2), Cautious: d.Bool(3)}
}

func writeClusterInit(e *wire.Encoder, c command.ClusterInit) { e.Str(1, c.ClusterID) }

func readClusterInit(d *wire.Decoder) command.ClusterInit {
	return command.ClusterInit{ClusterID: d.Str(1)}
}

func writeTermStart(e *wire.Encoder, c command.TermStart) {
	e.Uint(1, c.Term)
	e.Str(2, c.Node)
	e.Uint(3, uint64(c.Level))
}

func readTermStart(d *wire.Decoder) command.TermStart {
	return command.TermStart{Term: d.Uint64(1), Node: d.Str(2), Level: d.Uint32(3)}
}

func writeDigestCheck(e *wire.Encoder, c command.DigestCheck) {
	e.Uint(1, c.At)
	e.Digest(2, c.Digest)
}

func readDigestCheck(d *wire.Decoder) command.DigestCheck {
	return command.DigestCheck{At: d.Uint64(1), Digest: d.Digest(2)}
}

func writeFeatureLevel(e *wire.Encoder, c command.FeatureLevel) { e.Uint(1, uint64(c.Level)) }

func readFeatureLevel(d *wire.Decoder) command.FeatureLevel {
	return command.FeatureLevel{Level: d.Uint32(1)}
}

func writeNoOp(*wire.Encoder, command.NoOp) {}

func readNoOp(*wire.Decoder) command.NoOp { return command.NoOp{} }

func writeMembersSet(e *wire.Encoder, c command.MembersSet) {
	for _, m := range c.Records {
		mark := e.Begin(1)
		value.WriteMember(e, m)
		e.End(mark)
	}
}

func readMembersSet(d *wire.Decoder) (c command.MembersSet) {
	for range d.Count(1) {
		outer, _ := d.Begin(1)
		c.Records = append(c.Records, value.ReadMember(d))
		d.Finish("MemberRecord", outer)
	}
	return c
}
