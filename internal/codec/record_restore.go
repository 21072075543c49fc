package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// StagedChunk is a part of the backup that a restore has written to the log.
type StagedChunk struct {
	command.RestoreChunk
	// Time is that of its entry, in milliseconds.
	Time int64
}

// AppendStagedChunk appends the record of a staged chunk.
func AppendStagedChunk(b []byte, c StagedChunk) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordStagedChunk))
	e.Str(1, c.ID)
	e.Uint(2, c.Offset)
	e.Bytes(3, c.Data)
	e.Int(4, c.Time)
	e.End(mark)
	return e.Buf
}

func readStagedChunk(d *wire.Decoder) *StagedChunk {
	return &StagedChunk{command.RestoreChunk{ID: d.Str(1), Offset: d.Uint64(2), Data: d.Bytes(3)}, d.Int(4)}
}
