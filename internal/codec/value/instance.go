// Package value writes and reads the domain values that commands and snapshot records share.
package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// WriteServiceKey writes a service key in fields 1 and 2.
func WriteServiceKey(e *wire.Encoder, k registry.ServiceKey) {
	e.Str(1, k.Namespace)
	e.Str(2, k.Grouped)
}

// ReadServiceKey reads a service key in fields 1 and 2.
func ReadServiceKey(d *wire.Decoder) registry.ServiceKey {
	return registry.ServiceKey{Namespace: d.Str(1), Grouped: d.Str(2)}
}

// WriteInstanceKey writes an instance key in fields 1 to 5.
func WriteInstanceKey(e *wire.Encoder, k registry.InstanceKey) {
	WriteServiceKey(e, k.Service)
	e.Str(3, k.Cluster)
	e.Str(4, k.IP)
	e.Uint(5, uint64(k.Port))
}

// ReadInstanceKey reads an instance key in fields 1 to 5.
func ReadInstanceKey(d *wire.Decoder) registry.InstanceKey {
	return registry.InstanceKey{Service: ReadServiceKey(d), Cluster: d.Str(3), IP: d.Str(4), Port: d.Uint16(5)}
}

// WriteMetadata writes each pair as a message {1 key, 2 value}.
func WriteMetadata(e *wire.Encoder, num protowire.Number, m registry.Metadata) {
	for i, p := range m {
		if i > 0 && m[i-1].Key >= p.Key && e.Err == nil {
			e.Err = wire.Unencodable("metadata", p.Key, "is not in ascending order of keys")
		}
		mark := e.Begin(num)
		e.Str(1, p.Key)
		e.Str(2, p.Value)
		e.End(mark)
	}
}

// ReadMetadata reads sorted pairs in the repeated field num.
func ReadMetadata(d *wire.Decoder, num protowire.Number) registry.Metadata {
	n := d.Count(num)
	if n == 0 {
		return nil
	}
	m := make(registry.Metadata, 0, n)
	for range n {
		outer, _ := d.Begin(num)
		p := registry.Pair{Key: d.Str(1), Value: d.Str(2)}
		d.Finish("Pair", outer)
		if len(m) > 0 && m[len(m)-1].Key >= p.Key {
			d.Fail("Pair", uint64(num), "keys are not in ascending order")
		}
		m = append(m, p)
	}
	return m
}

// WriteSpec writes the fields 1 to 10 that describe an instance.
func WriteSpec(e *wire.Encoder, s *registry.Spec) {
	e.Str(1, s.Cluster)
	e.Str(2, s.IP)
	e.Uint(3, uint64(s.Port))
	e.Bool(4, s.Ephemeral)
	e.Bool(5, s.Enabled)
	e.Bool(6, s.Healthy)
	e.Double(7, s.Weight)
	e.Str(8, s.App)
	WriteMetadata(e, 9, s.Metadata)
	e.Str(10, s.InstanceID)
}

// ReadSpec reads an instance in fields 1 to 10.
func ReadSpec(d *wire.Decoder, s *registry.Spec) {
	s.Cluster = d.Str(1)
	s.IP = d.Str(2)
	s.Port = d.Uint16(3)
	s.Ephemeral = d.Bool(4)
	s.Enabled = d.Bool(5)
	s.Healthy = d.Bool(6)
	s.Weight = d.Double(7)
	s.App = d.Str(8)
	s.Metadata = ReadMetadata(d, 9)
	s.InstanceID = d.Str(10)
}

// ReadNestedSpec reads the message field 3, which must be there.
func ReadNestedSpec(d *wire.Decoder, s *registry.Spec) {
	outer, found := d.Begin(3)
	if !found {
		d.Fail("Spec", 3, "is missing")
		return
	}
	ReadSpec(d, s)
	d.Finish("Spec", outer)
}

// WriteKind writes an instance kind in field num.
func WriteKind(e *wire.Encoder, num protowire.Number, k registry.Kind) {
	if k > registry.KindPersistent && e.Err == nil {
		e.Err = wire.Unencodable("kind", "", "is not a kind of instance")
	}
	e.Uint(num, uint64(k))
}

// ReadKind reads an instance kind in field num.
func ReadKind(d *wire.Decoder, num protowire.Number) registry.Kind {
	return registry.Kind(d.Uint(num, uint64(registry.KindPersistent)))
}

// WritePosition writes a position as two fields, num and num+1.
func WritePosition(e *wire.Encoder, num protowire.Number, p registry.Position) {
	e.Uint(num, p.Index)
	e.Uint(num+1, uint64(p.Seq))
}

// ReadPosition reads a log position in fields num and num+1.
func ReadPosition(d *wire.Decoder, num protowire.Number) registry.Position {
	return registry.Position{Index: d.Uint64(num), Seq: d.Uint32(num + 1)}
}

// WriteSessionInfo writes the fields 1 to 6 that a node says of a connection.
func WriteSessionInfo(e *wire.Encoder, i *registry.SessionInfo) {
	e.Str(1, i.ID)
	e.Str(2, i.Node)
	e.Uint(3, i.Epoch)
	e.Str(4, i.ClientIP)
	e.Str(5, i.App)
	e.Str(6, i.Agent)
}

// ReadSessionInfo reads the description of a session.
func ReadSessionInfo(d *wire.Decoder) registry.SessionInfo {
	return registry.SessionInfo{
		ID: d.Str(1), Node: d.Str(2), Epoch: d.Uint64(3), ClientIP: d.Str(4), App: d.Str(5), Agent: d.Str(6),
	}
}
