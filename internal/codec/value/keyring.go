package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

// WriteKeyChange writes the fields of that command.
func WriteKeyChange(e *wire.Encoder, c rotation.Change) {
	e.Uint(1, uint64(c.Of))
	e.Str(2, c.Next)
	e.Int(3, c.GraceMs)
	e.Int(4, c.At)
}

// ReadKeyChange is the inverse of WriteKeyChange.
func ReadKeyChange(d *wire.Decoder) rotation.Change {
	return rotation.Change{Of: keyring.Print(d.Uint64(1)), Next: d.Str(2), GraceMs: d.Int(3), At: d.Int(4)}
}

// WriteKeyRing writes the fields of that record.
func WriteKeyRing(e *wire.Encoder, r *keyring.Ring) {
	e.Bool(1, r.Exposed)
	writeEach(e, 2, r.Replaced, func(e *wire.Encoder, old *keyring.Replaced) {
		e.Uint(1, uint64(old.Print))
		e.Str(2, old.Key)
		e.Int(3, old.Until)
		e.Bool(4, old.Exposed)
		e.Bool(5, old.Ended)
		e.Bool(6, old.Displaced)
	})
	writeEach(e, 3, r.Secrets, func(e *wire.Encoder, s *keyring.Secret) {
		e.Str(1, s.Name)
		e.Str(2, s.Secret)
	})
}

// ReadKeyRing is the inverse of WriteKeyRing.
func ReadKeyRing(d *wire.Decoder) *keyring.Ring {
	r := &keyring.Ring{Exposed: d.Bool(1)}
	r.Replaced = readEach(d, 2, "ReplacedKey", func(d *wire.Decoder) keyring.Replaced {
		return keyring.Replaced{Print: keyring.Print(d.Uint64(1)), Key: d.Str(2), Until: d.Int(3), Exposed: d.Bool(4), Ended: d.Bool(5), Displaced: d.Bool(6)}
	})
	r.Secrets = readEach(d, 3, "KeptSecret", func(d *wire.Decoder) keyring.Secret {
		return keyring.Secret{Name: d.Str(1), Secret: d.Str(2)}
	})
	return r
}
