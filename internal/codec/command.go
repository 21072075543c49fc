package codec

import (
	"fmt"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/body"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/registry/command"
)

// Error says why bytes could not be decoded.
type Error = wire.Error

// MaxCommand bounds an encoded command, in bytes.
const MaxCommand = 1 << 20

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
	kind := c.CommandKind()
	// One allocation holds the encoder and the bytes of most commands.
	own := new(struct {
		wire.Encoder
		first [256]byte
	})
	e := &own.Encoder
	e.Buf = own.first[:0]
	e.Uint(1, 1)
	mark := e.Begin(protowire.Number(kind))
	body.Of(kind).Encode(e, c)
	e.End(mark)
	if e.Err != nil {
		return nil, e.Err
	}
	if len(e.Buf) > MaxCommand {
		return nil, wire.Unencodable("command", strconv.Itoa(len(e.Buf))+" bytes",
			"the limit is "+strconv.Itoa(MaxCommand))
	}
	return e.Buf, nil
}

// DecodeCommand is the inverse of EncodeCommand. Whatever EncodeCommand would not have
// written is an *Error.
func DecodeCommand(b []byte) (command.Command, error) {
	d := wire.NewDecoder(string(b))
	c := readCommand(d)
	if d.Err != nil {
		return nil, d.Err
	}
	return c, nil
}

// readCommand reads the fields of a Command up to the decoder's end.
func readCommand(d *wire.Decoder) command.Command {
	version := d.Uint64(1)
	kind := d.Peek()
	if d.Err != nil {
		return nil
	}
	k := body.Of(command.Kind(min(kind, uint64(command.KindEnd))))
	if k == nil {
		d.Fail("Command", kind, "unknown kind of command")
		return nil
	}
	if version < 1 || version > k.Newest {
		d.Fail(k.Name, 1, fmt.Sprintf("version %d is unknown, the newest known is %d", version, k.Newest))
		return nil
	}
	outer, found := d.Begin(protowire.Number(kind))
	if !found {
		d.Fail(k.Name, kind, "is not a message")
		return nil
	}
	c := k.Decode(d)
	d.Finish(k.Name, outer)
	if d.Err == nil && d.More() {
		d.Fail("Command", 0, "more than one kind, or an unknown field")
	}
	return c
}
