package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// WriteClaim writes a claim in fields 1 to 6.
func WriteClaim(e *wire.Encoder, c registry.Claim) {
	WriteInstanceKey(e, c.Key)
	e.Str(6, c.Session)
}

// ReadClaim is the inverse of WriteClaim.
func ReadClaim(d *wire.Decoder) registry.Claim {
	return registry.Claim{Key: ReadInstanceKey(d), Session: d.Str(6)}
}

// WriteAddresses writes each address as a message in the repeated field num.
func WriteAddresses(e *wire.Encoder, num protowire.Number, addresses []registry.Address) {
	for _, a := range addresses {
		mark := e.Begin(num)
		e.Str(1, a.Cluster)
		e.Str(2, a.IP)
		e.Uint(3, uint64(a.Port))
		e.End(mark)
	}
}

// ReadAddresses is the inverse of WriteAddresses.
func ReadAddresses(d *wire.Decoder, num protowire.Number) []registry.Address {
	n := d.Count(num)
	if n == 0 {
		return nil
	}
	addresses := make([]registry.Address, n)
	for i := range addresses {
		outer, _ := d.Begin(num)
		addresses[i] = registry.Address{Cluster: d.Str(1), IP: d.Str(2), Port: d.Uint16(3)}
		d.Finish("Address", outer)
	}
	return addresses
}

// WriteOptionalText writes a Text message, which is present even when empty, and nothing for nil.
func WriteOptionalText(e *wire.Encoder, num protowire.Number, text *string) {
	if text != nil {
		mark := e.Begin(num)
		e.Str(1, *text)
		e.End(mark)
	}
}

// ReadOptionalText is the inverse of WriteOptionalText.
func ReadOptionalText(d *wire.Decoder, num protowire.Number) *string {
	outer, found := d.Begin(num)
	if !found {
		return nil
	}
	text := d.Str(1)
	d.Finish("Text", outer)
	return &text
}
