package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

// AppendUser appends an account.
func AppendUser(b []byte, u account.User) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordUser))
	value.WriteUser(e, u)
	e.End(mark)
	return e.Buf
}

// AppendBinding appends a role of a user.
func AppendBinding(b []byte, r account.RoleBinding) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordBinding))
	value.WriteBinding(e, r)
	e.End(mark)
	return e.Buf
}

// AppendPermission appends a permission of a role.
func AppendPermission(b []byte, p account.Permission) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordPermission))
	value.WritePermission(e, p)
	e.End(mark)
	return e.Buf
}

// AppendAuthKey appends the key that signs tokens.
func AppendAuthKey(b []byte, key string) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordAuthKey))
	e.Str(1, key)
	e.End(mark)
	return e.Buf
}

// AppendKeyRing appends what remains of replaced keys.
func AppendKeyRing(b []byte, r *keyring.Ring) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordKeyRing))
	value.WriteKeyRing(e, r)
	e.End(mark)
	return e.Buf
}

// AppendAPIToken appends an API token.
func AppendAPIToken(b []byte, t *account.APIToken) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordAPIToken))
	value.WriteAPIToken(e, t)
	e.End(mark)
	return e.Buf
}

// AppendLogouts appends the revoked login tokens of a user.
func AppendLogouts(b []byte, l *account.Logouts) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordLogouts))
	e.Str(1, l.User)
	e.Int(2, l.Cutoff)
	for _, login := range l.Logins {
		item := e.Begin(3)
		value.WriteLogin(e, login)
		e.End(item)
	}
	e.End(mark)
	return e.Buf
}

// AppendPerson appends the outside identity of a user.
func AppendPerson(b []byte, p *account.Person) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordPerson))
	value.WritePerson(e, p)
	e.End(mark)
	return e.Buf
}

func readAccountRecord(d *wire.Decoder, r *Record) {
	switch r.Kind {
	case RecordUser:
		r.User = value.ReadUser(d)
	case RecordBinding:
		r.Binding = value.ReadBinding(d)
	case RecordPermission:
		r.Permission = value.ReadPermission(d)
	case RecordAuthKey:
		r.AuthKey = d.Str(1)
	case RecordKeyRing:
		r.KeyRing = value.ReadKeyRing(d)
	case RecordAPIToken:
		r.APIToken = value.ReadAPIToken(d)
	case RecordPerson:
		r.Person = value.ReadPerson(d)
	case RecordLogouts:
		r.Logouts = &account.Logouts{User: d.Str(1), Cutoff: d.Int(2)}
		for range d.Count(3) {
			outer, _ := d.Begin(3)
			r.Logouts.Logins = append(r.Logouts.Logins, value.ReadLogin(d))
			d.Finish("Login", outer)
		}
	}
}
