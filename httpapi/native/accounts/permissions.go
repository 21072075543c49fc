package accounts

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/permcheck"
)

type permission struct {
	Role     string `query:"role" required:"true" example:"developers"`
	Resource string `query:"resource" required:"true" example:"staging:*:*"`
	Action   string `query:"action" required:"true" enum:"r,w,rw,rd,rda"`
}

// addPermission refuses what can never match. Apply cannot, because the log and the Nacos routes have such permissions.
func (a *API) addPermission(c *rest.Call, in *permission) (apiv1.Granted, error) {
	p := account.Permission(*in)
	if err := account.ValidatePermission(p); err != nil {
		return apiv1.Granted{}, err
	}
	warning, refusal := permcheck.New(a.namespaces()...).Check(p.Resource)
	if refusal != nil {
		return apiv1.Granted{}, refusal.Unwrap()
	}
	if warning == "" && strings.Contains(p.Action, "d") && !permcheck.ShareConfig(p.Resource, "*") {
		warning = "Only configurations have drafts, and the permission matches none, so it only allows reading."
	}
	result, err := c.Commit(command.PermissionAdd{Permission: p})
	return apiv1.Granted{Result: result, Warning: warning}, err
}

// namespaceState also knows the namespaces which exist only because they hold something.
type namespaceState interface {
	Namespaces() []registry.Namespace
	NamespaceIDs() []string
	Configs() *config.View
}

// namespaces may list one twice.
func (a *API) namespaces() (all []permcheck.Namespace) {
	for _, n := range a.Namespaces.Namespaces() {
		all = append(all, permcheck.Namespace{ID: n.ID, Name: n.Name})
	}
	for _, id := range a.Namespaces.NamespaceIDs() {
		all = append(all, permcheck.Namespace{ID: id})
	}
	if configs := a.Namespaces.Configs(); configs != nil {
		last := ""
		for stored := range configs.Stored() {
			if id := stored.Key.Namespace; id != last && stored.Live() {
				all, last = append(all, permcheck.Namespace{ID: id}), id
			}
		}
	}
	return all
}

func removePermission(c *rest.Call, in *permission) (apiv1.Result, error) {
	return c.Commit(command.PermissionRemove{Permission: account.Permission(*in)})
}
