package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// AppendQuota appends the record of a namespace's quota.
func AppendQuota(b []byte, q registry.Quota) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordQuota))
	value.WriteQuota(e, q)
	e.End(mark)
	return e.Buf
}
