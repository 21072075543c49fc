package accounts

import (
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/registry/account"
	"github.com/rollcall-io/rollcall/registry/command"
)

type permission struct {
	Role     string `query:"role" required:"true" example:"developers"`
	Resource string `query:"resource" required:"true" example:"staging:*:*"`
	Action   string `query:"action" required:"true" enum:"r,w,rw"`
}

func (a *API) addPermission(c *rest.Call, in *permission) (apiv1.Result, error) {
	return c.Commit(a.allow(account.Permission(*in)))
}

func removePermission(c *rest.Call, in *permission) (apiv1.Result, error) {
	return c.Commit(command.PermissionRemove{Permission: account.Permission(*in)})
}
