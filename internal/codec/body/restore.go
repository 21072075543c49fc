package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeRestoreChunk(e *wire.Encoder, c command.RestoreChunk) {
	e.Str(1, c.ID)
	e.Uint(2, c.Offset)
	e.Bytes(3, c.Data)
}

func readRestoreChunk(d *wire.Decoder) command.RestoreChunk {
	return command.RestoreChunk{ID: d.Str(1), Offset: d.Uint64(2), Data: d.Bytes(3)}
}

func writeRestoreSwitch(e *wire.Encoder, c command.RestoreSwitch) {
	e.Str(1, c.ID)
	e.Uint(2, c.Size)
	e.Bool(3, c.KeepAccounts)
	e.Bool(4, c.KeepLive)
}

func readRestoreSwitch(d *wire.Decoder) command.RestoreSwitch {
	return command.RestoreSwitch{ID: d.Str(1), Size: d.Uint64(2), KeepAccounts: d.Bool(3), KeepLive: d.Bool(4)}
}
