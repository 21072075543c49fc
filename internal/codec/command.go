package codec

import (
	"fmt"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/body"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Error says why bytes could not be decoded.
type Error = wire.Error

// MaxCommand bounds an encoded command, in bytes.
const MaxCommand = 1 << 20

// MaxConfigCommand takes the place of MaxCommand for a write of configurations. Every valid one fits.
const MaxConfigCommand = 6 << 20

// KindName is a kind's name as metrics and errors show it, "" for a kind that this build
// does not know.
func KindName(k command.Kind) string {
	if b := body.Of(k); b != nil {
		return b.Name
	}
	return ""
}

// EncodeCommand is a command as a log entry holds it. The error, an ErrInvalid, says
// that it holds something that has no encoding: a text that is no UTF-8, metadata out
// of order, more than MaxCommand bytes.
func EncodeCommand(c command.Command) ([]byte, error) {
	if c == nil || body.Of(c.CommandKind()) == nil {
		return nil, fmt.Errorf("encode command: %T is not a command", c)
	}
	// One allocation holds the encoder and the bytes of most commands.
	own := new(struct {
		wire.Encoder
		first [256]byte
	})
	e := &own.Encoder
	e.Buf = own.first[:0]
	body.Write(e, c)
	if e.Err != nil {
		return nil, e.Err
	}
	limit := MaxCommand
	if c.CommandKind() == command.KindConfigWrite {
		limit = MaxConfigCommand
	}
	if len(e.Buf) > limit {
		return nil, wire.Unencodable("command", strconv.Itoa(len(e.Buf))+" bytes",
			"the limit is "+strconv.Itoa(limit))
	}
	return e.Buf, nil
}

// PackAttempt encodes a command.Attempt around an encoded command, whose bytes it copies as they are.
func PackAttempt(id, term uint64, encoded []byte) []byte {
	e := wire.Encoder{Buf: make([]byte, 0, 40+len(encoded))}
	e.Uint(1, command.Version(command.Attempt{}))
	mark := e.Begin(protowire.Number(command.KindAttempt))
	e.Uint(1, id)
	e.Uint(2, term)
	e.Tag(3, protowire.BytesType)
	e.Buf = protowire.AppendBytes(e.Buf, encoded)
	e.End(mark)
	return e.Buf
}

// DecodeCommand is the inverse of EncodeCommand. Whatever EncodeCommand would not have
// written is an *Error.
func DecodeCommand(b []byte) (command.Command, error) {
	d := wire.NewDecoder(string(b))
	c := body.Read(d)
	if d.Err != nil {
		return nil, d.Err
	}
	return c, nil
}
