package codec

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/body"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// EntryVersion is the version of a log entry's frame that this build writes and the
// newest that it reads.
const EntryVersion = 1

// Level is the highest feature level that this build knows. Kinds, versions and fields
// of a higher level may stand in the log only once every member knows that level.
const Level = command.LevelEncryptedPeers

// PackEntry makes one log entry out of encoded commands, whose bytes it copies as they
// are. node and term are the proposer's, timeMs its wall clock in milliseconds.
func PackEntry(node string, term uint64, timeMs int64, commands [][]byte) []byte {
	size := 64 + len(node)
	for _, c := range commands {
		size += 6 + len(c)
	}
	e := &wire.Encoder{Buf: make([]byte, 0, size)}
	e.Uint(1, EntryVersion)
	e.Str(2, node)
	e.Uint(3, term)
	e.Int(4, timeMs)
	for _, c := range commands {
		e.Tag(5, protowire.BytesType)
		e.Buf = protowire.AppendBytes(e.Buf, c)
	}
	return e.Buf
}

// DecodeEntry reads a log entry. Texts of its commands are parts of one copy of b:
// whoever keeps one for long copies it. The error is an *Error that names what this
// build does not know.
func DecodeEntry(b []byte) (command.Entry, error) {
	d := wire.NewDecoder(string(b))
	if version := d.Uint64(1); d.Err == nil && version != EntryVersion {
		d.Fail("Entry", 1, fmt.Sprintf("version %d is unknown, the newest known is %d", version, EntryVersion))
	}
	entry := command.Entry{Node: d.Str(2), Term: d.Uint64(3), Time: d.Int(4)}
	if n := d.Count(5); n > 0 {
		entry.Commands = make([]command.Command, 0, n)
		for range n {
			outer, _ := d.Begin(5)
			entry.Commands = append(entry.Commands, body.Read(d))
			d.Finish("Command", outer)
		}
	}
	d.Close("Entry")
	if d.Err != nil {
		return command.Entry{}, d.Err
	}
	return entry, nil
}
