package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// AppendEdit appends the record of an instance's edit.
func AppendEdit(b []byte, v *registry.InstanceEdit) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordEdit))
	value.WriteInstanceKey(e, v.Key)
	if v.Weight != nil {
		e.OptionalDouble(6, *v.Weight)
	}
	e.OptionalBool(7, v.Enabled)
	e.OptionalBool(8, v.Healthy)
	value.WriteOptionalText(e, 9, v.App)
	value.WriteMetadata(e, 10, v.Metadata)
	value.WriteMetadata(e, 11, v.Removed)
	e.Int(12, v.Since)
	e.Int(13, v.Until)
	value.WriteOrigin(e, 14, v.Origin)
	e.Uint(17, v.SetAt.Weight)
	e.Uint(18, v.SetAt.Enabled)
	e.Uint(19, v.SetAt.Healthy)
	e.Uint(20, v.SetAt.App)
	e.Uint(21, v.SetAt.Metadata)
	e.End(mark)
	return e.Buf
}

func readEdit(d *wire.Decoder) *registry.InstanceEdit {
	return &registry.InstanceEdit{
		Key: value.ReadInstanceKey(d), Weight: d.OptionalDouble(6), Enabled: d.OptionalBool(7), Healthy: d.OptionalBool(8),
		App: value.ReadOptionalText(d, 9), Metadata: value.ReadMetadata(d, 10), Removed: value.ReadMetadata(d, 11),
		Since: d.Int(12), Until: d.Int(13), Origin: readOptionalOrigin(d, 14),
		SetAt: registry.EditIndexes{
			Weight: d.Uint64(17), Enabled: d.Uint64(18), Healthy: d.Uint64(19), App: d.Uint64(20), Metadata: d.Uint64(21),
		},
	}
}

// AppendChallenge appends the record of a challenged claim.
func AppendChallenge(b []byte, c registry.Challenge) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordChallenge))
	value.WriteClaim(e, c.Claim)
	e.Uint(7, c.Index)
	e.Bool(8, c.Withdrawn)
	e.Uint(9, c.Called)
	e.End(mark)
	return e.Buf
}

func readChallenge(d *wire.Decoder) registry.Challenge {
	return registry.Challenge{Claim: value.ReadClaim(d), Index: d.Uint64(7), Withdrawn: d.Bool(8), Called: d.Uint64(9)}
}
