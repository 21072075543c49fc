package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// WriteHostDrain writes the fields of the message HostDrain.
func WriteHostDrain(e *wire.Encoder, c command.HostDrain) {
	writeEach(e, 1, c.Keys, func(e *wire.Encoder, key *registry.InstanceKey) { WriteInstanceKey(e, *key) })
	e.Bool(2, c.End)
	e.Str(3, c.Reason)
	e.Str(4, c.Author)
	e.Int(5, c.Until)
}

// ReadHostDrain is the inverse of WriteHostDrain.
func ReadHostDrain(d *wire.Decoder) command.HostDrain {
	keys := readEach(d, 1, "HostDrain.Key", ReadInstanceKey)
	return command.HostDrain{Keys: keys, End: d.Bool(2), Reason: d.Str(3), Author: d.Str(4), Until: d.Int(5)}
}
