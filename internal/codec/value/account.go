package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// WriteUser writes a user in fields 1 and 2.
func WriteUser(e *wire.Encoder, u account.User) {
	e.Str(1, u.Name)
	e.Str(2, u.Hash)
}

// ReadUser reads a user in fields 1 and 2.
func ReadUser(d *wire.Decoder) account.User { return account.User{Name: d.Str(1), Hash: d.Str(2)} }

// WriteBinding writes a role binding in fields 1 and 2.
func WriteBinding(e *wire.Encoder, b account.RoleBinding) {
	e.Str(1, b.Role)
	e.Str(2, b.User)
}

// ReadBinding reads a role binding in fields 1 and 2.
func ReadBinding(d *wire.Decoder) account.RoleBinding {
	return account.RoleBinding{Role: d.Str(1), User: d.Str(2)}
}

// WritePermission writes a permission in fields 1 to 3.
func WritePermission(e *wire.Encoder, p account.Permission) {
	e.Str(1, p.Role)
	e.Str(2, p.Resource)
	e.Str(3, p.Action)
}

// ReadPermission reads a permission in fields 1 to 3.
func ReadPermission(d *wire.Decoder) account.Permission {
	return account.Permission{Role: d.Str(1), Resource: d.Str(2), Action: d.Str(3)}
}

// WriteAPIToken writes an API token in fields 1 to 8.
func WriteAPIToken(e *wire.Encoder, t *account.APIToken) {
	e.Str(1, t.Name)
	e.Bool(2, t.Signs)
	e.Str(3, t.Verifier)
	for _, id := range t.Namespaces {
		mark := e.Begin(4)
		e.Str(1, id)
		e.End(mark)
	}
	e.Str(5, t.Action)
	e.Int(6, t.Created)
	e.Int(7, t.Expires)
	e.Str(8, t.ConfigAction)
}

// ReadAPIToken reads an API token in fields 1 to 8.
func ReadAPIToken(d *wire.Decoder) *account.APIToken {
	t := &account.APIToken{Name: d.Str(1), Signs: d.Bool(2), Verifier: d.Str(3)}
	for range d.Count(4) {
		outer, _ := d.Begin(4)
		t.Namespaces = append(t.Namespaces, d.Str(1))
		d.Finish("Text", outer)
	}
	t.Action, t.Created, t.Expires = d.Str(5), d.Int(6), d.Int(7)
	t.ConfigAction = d.Str(8)
	return t
}

// WriteLogin writes a login in fields 1 and 2.
func WriteLogin(e *wire.Encoder, l account.Login) {
	e.Int(1, l.Expires)
	e.Uint(2, l.ID)
}

// ReadLogin reads a login in fields 1 and 2.
func ReadLogin(d *wire.Decoder) account.Login {
	return account.Login{Expires: d.Int(1), ID: d.Uint64(2)}
}
