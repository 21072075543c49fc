package codec

import (
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func writeSwitchSet(e *encoder, c command.SwitchSet) {
	e.str(1, c.Entry)
	e.str(2, c.Value)
}

func readSwitchSet(d *decoder) command.SwitchSet {
	return command.SwitchSet{Entry: d.str(1), Value: d.str(2)}
}

func (e *encoder) namespace(n registry.Namespace) {
	e.str(1, n.ID)
	e.str(2, n.Name)
	e.str(3, n.Description)
}

func (d *decoder) namespace() registry.Namespace {
	return registry.Namespace{ID: d.str(1), Name: d.str(2), Description: d.str(3)}
}

func writeNamespaceCreate(e *encoder, c command.NamespaceCreate) { e.namespace(c.Namespace) }

func readNamespaceCreate(d *decoder) command.NamespaceCreate {
	return command.NamespaceCreate{Namespace: d.namespace()}
}

func writeNamespaceUpdate(e *encoder, c command.NamespaceUpdate) { e.namespace(c.Namespace) }

func readNamespaceUpdate(d *decoder) command.NamespaceUpdate {
	return command.NamespaceUpdate{Namespace: d.namespace()}
}

func writeNamespaceDelete(e *encoder, c command.NamespaceDelete) { e.str(1, c.ID) }

func readNamespaceDelete(d *decoder) command.NamespaceDelete {
	return command.NamespaceDelete{ID: d.str(1)}
}

func writeClusterInit(e *encoder, c command.ClusterInit) { e.str(1, c.ClusterID) }

func readClusterInit(d *decoder) command.ClusterInit {
	return command.ClusterInit{ClusterID: d.str(1)}
}

func writeTermStart(e *encoder, c command.TermStart) {
	e.uint(1, c.Term)
	e.str(2, c.Node)
	e.uint(3, uint64(c.Level))
}

func readTermStart(d *decoder) command.TermStart {
	return command.TermStart{Term: d.uint64(1), Node: d.str(2), Level: d.uint32(3)}
}

func writeDigestCheck(e *encoder, c command.DigestCheck) {
	e.uint(1, c.At)
	e.str16(2, c.Digest)
}

func readDigestCheck(d *decoder) command.DigestCheck {
	return command.DigestCheck{At: d.uint64(1), Digest: d.bytes16(2)}
}

func writeFeatureLevel(e *encoder, c command.FeatureLevel) { e.uint(1, uint64(c.Level)) }

func readFeatureLevel(d *decoder) command.FeatureLevel {
	return command.FeatureLevel{Level: d.uint32(1)}
}

func writeNoOp(*encoder, command.NoOp) {}

func readNoOp(*decoder) command.NoOp { return command.NoOp{} }

// str16 writes a digest as a bytes field of exactly 16, zeros included.
func (e *encoder) str16(num protowire.Number, v registry.Digest) {
	e.tag(num, protowire.BytesType)
	e.b = protowire.AppendBytes(e.b, v[:])
}

func (d *decoder) bytes16(num protowire.Number) (v registry.Digest) {
	if !d.has(num, protowire.BytesType) {
		d.fail("digest", uint64(num), "is missing")
		return v
	}
	n := d.length(num)
	if n != len(v) {
		d.fail("digest", uint64(num), "does not have 16 bytes")
		return v
	}
	copy(v[:], d.s[d.pos:d.pos+n])
	d.pos += n
	return v
}

// optionalDouble writes a float that is given, +0 included.
func (e *encoder) optionalDouble(num protowire.Number, v float64) {
	e.tag(num, protowire.Fixed64Type)
	e.b = protowire.AppendFixed64(e.b, math.Float64bits(v))
}
