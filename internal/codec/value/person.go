package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// WritePerson writes an outside identity in fields 1 to 5.
func WritePerson(e *wire.Encoder, p *account.Person) {
	e.Str(1, p.User)
	e.Str(2, p.Issuer)
	e.Str(3, p.Subject)
	e.Str(4, p.Stamp)
	for _, role := range p.Roles {
		mark := e.Begin(5)
		e.Str(1, role)
		e.End(mark)
	}
}

// ReadPerson reads an outside identity in fields 1 to 5.
func ReadPerson(d *wire.Decoder) *account.Person {
	p := &account.Person{User: d.Str(1), Issuer: d.Str(2), Subject: d.Str(3), Stamp: d.Str(4)}
	for range d.Count(5) {
		outer, _ := d.Begin(5)
		p.Roles = append(p.Roles, d.Str(1))
		d.Finish("Text", outer)
	}
	return p
}
