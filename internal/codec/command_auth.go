package codec

import (
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
)

func (e *encoder) user(u account.User) {
	e.str(1, u.Name)
	e.str(2, u.Hash)
}

func (d *decoder) user() account.User { return account.User{Name: d.str(1), Hash: d.str(2)} }

func (e *encoder) binding(b account.RoleBinding) {
	e.str(1, b.Role)
	e.str(2, b.User)
}

func (d *decoder) binding() account.RoleBinding {
	return account.RoleBinding{Role: d.str(1), User: d.str(2)}
}

func (e *encoder) permission(p account.Permission) {
	e.str(1, p.Role)
	e.str(2, p.Resource)
	e.str(3, p.Action)
}

func (d *decoder) permission() account.Permission {
	return account.Permission{Role: d.str(1), Resource: d.str(2), Action: d.str(3)}
}

func writeAuthInit(e *encoder, c command.AuthInit) {
	e.str(1, c.Key)
	e.str(2, c.Admin.Name)
	e.str(3, c.Admin.Hash)
}

func readAuthInit(d *decoder) command.AuthInit {
	return command.AuthInit{Key: d.str(1), Admin: account.User{Name: d.str(2), Hash: d.str(3)}}
}

func writeUserCreate(e *encoder, c command.UserCreate) { e.user(c.User) }
func writeUserUpdate(e *encoder, c command.UserUpdate) { e.user(c.User) }
func writeUserDelete(e *encoder, c command.UserDelete) { e.str(1, c.Name) }
func writeRoleAdd(e *encoder, c command.RoleAdd)       { e.binding(c.Binding) }
func writeRoleRemove(e *encoder, c command.RoleRemove) { e.binding(c.Binding) }

func writePermissionAdd(e *encoder, c command.PermissionAdd)       { e.permission(c.Permission) }
func writePermissionRemove(e *encoder, c command.PermissionRemove) { e.permission(c.Permission) }

func readUserCreate(d *decoder) command.UserCreate { return command.UserCreate{User: d.user()} }
func readUserUpdate(d *decoder) command.UserUpdate { return command.UserUpdate{User: d.user()} }
func readUserDelete(d *decoder) command.UserDelete { return command.UserDelete{Name: d.str(1)} }
func readRoleAdd(d *decoder) command.RoleAdd       { return command.RoleAdd{Binding: d.binding()} }
func readRoleRemove(d *decoder) command.RoleRemove { return command.RoleRemove{Binding: d.binding()} }

func readPermissionAdd(d *decoder) command.PermissionAdd {
	return command.PermissionAdd{Permission: d.permission()}
}

func readPermissionRemove(d *decoder) command.PermissionRemove {
	return command.PermissionRemove{Permission: d.permission()}
}
