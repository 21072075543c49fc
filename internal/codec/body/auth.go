package body

import (
	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func writeAuthInit(e *wire.Encoder, c command.AuthInit) {
	e.Str(1, c.Key)
	e.Str(2, c.Admin.Name)
	e.Str(3, c.Admin.Hash)
}

func readAuthInit(d *wire.Decoder) command.AuthInit {
	return command.AuthInit{Key: d.Str(1), Admin: account.User{Name: d.Str(2), Hash: d.Str(3)}}
}

func writeUserCreate(e *wire.Encoder, c command.UserCreate) { value.WriteUser(e, c.User) }
func writeUserUpdate(e *wire.Encoder, c command.UserUpdate) { value.WriteUser(e, c.User) }
func writeUserDelete(e *wire.Encoder, c command.UserDelete) { e.Str(1, c.Name) }
func writeRoleAdd(e *wire.Encoder, c command.RoleAdd)       { value.WriteBinding(e, c.Binding) }
func writeRoleRemove(e *wire.Encoder, c command.RoleRemove) { value.WriteBinding(e, c.Binding) }

func writePermissionAdd(e *wire.Encoder, c command.PermissionAdd) {
	value.WritePermission(e, c.Permission)
}
func writePermissionRemove(e *wire.Encoder, c command.PermissionRemove) {
	value.WritePermission(e, c.Permission)
}

func readUserCreate(d *wire.Decoder) command.UserCreate {
	return command.UserCreate{User: value.ReadUser(d)}
}
func readUserUpdate(d *wire.Decoder) command.UserUpdate {
	return command.UserUpdate{User: value.ReadUser(d)}
}
func readUserDelete(d *wire.Decoder) command.UserDelete { return command.UserDelete{Name: d.Str(1)} }
func readRoleAdd(d *wire.Decoder) command.RoleAdd {
	return command.RoleAdd{Binding: value.ReadBinding(d)}
}
func readRoleRemove(d *wire.Decoder) command.RoleRemove {
	return command.RoleRemove{Binding: value.ReadBinding(d)}
}

func readPermissionAdd(d *wire.Decoder) command.PermissionAdd {
	return command.PermissionAdd{Permission: value.ReadPermission(d)}
}

func readPermissionRemove(d *wire.Decoder) command.PermissionRemove {
	return command.PermissionRemove{Permission: value.ReadPermission(d)}
}

func writeTokenCreate(e *wire.Encoder, c command.TokenCreate) { value.WriteAPIToken(e, &c.Token) }
func writeTokenRevoke(e *wire.Encoder, c command.TokenRevoke) { e.Str(1, c.Name) }

func readTokenCreate(d *wire.Decoder) command.TokenCreate {
	return command.TokenCreate{Token: *value.ReadAPIToken(d)}
}

func readTokenRevoke(d *wire.Decoder) command.TokenRevoke { return command.TokenRevoke{Name: d.Str(1)} }

func writeLogout(e *wire.Encoder, c command.Logout) {
	value.WriteLogin(e, c.Login)
	e.Str(3, c.User)
}

func readLogout(d *wire.Decoder) command.Logout {
	return command.Logout{Login: value.ReadLogin(d), User: d.Str(3)}
}

func writeAdminSet(e *wire.Encoder, c command.AdminSet) {
	e.Str(1, c.User)
	e.Bool(2, c.Admin)
}

func readAdminSet(d *wire.Decoder) command.AdminSet {
	return command.AdminSet{User: d.Str(1), Admin: d.Bool(2)}
}

func writePersonSet(e *wire.Encoder, c command.PersonSet) {
	mark := e.Begin(1)
	value.WritePerson(e, &c.Person)
	e.End(mark)
	e.Str(2, c.Role)
}

func readPersonSet(d *wire.Decoder) (c command.PersonSet) {
	outer, found := d.Begin(1)
	if !found {
		d.Fail("PersonSet", 1, "is missing")
		return c
	}
	c.Person = *value.ReadPerson(d)
	d.Finish("Person", outer)
	c.Role = d.Str(2)
	return c
}

func writePermissionAhead(e *wire.Encoder, c command.PermissionAhead) {
	value.WritePermission(e, c.Permission)
}

func readPermissionAhead(d *wire.Decoder) command.PermissionAhead {
	return command.PermissionAhead{Permission: value.ReadPermission(d)}
}

func writeAuthModeSet(e *wire.Encoder, c command.AuthModeSet) { e.Uint(1, uint64(c.Mode)) }

func readAuthModeSet(d *wire.Decoder) command.AuthModeSet {
	return command.AuthModeSet{Mode: account.AuthMode(d.Uint(1, uint64(account.AuthOn)))}
}
