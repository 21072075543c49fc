package value

import (
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/registry/account"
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
