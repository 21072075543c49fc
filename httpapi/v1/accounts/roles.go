package accounts

import (
	"errors"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// roleRoutes are the routes of roles and permissions.
func (h *Accounts) roleRoutes() []request.Route {
	return []request.Route{
		request.Get(request.AuthPrefix+"/roles", request.AdminReads, h.roles),
		request.Get(request.AuthPrefix+"/roles/search", request.AdminReads, h.searchRoles),
		request.Post(request.AuthPrefix+"/roles", request.AdminWrite, h.addRole),
		request.Delete(request.AuthPrefix+"/roles", request.AdminWrite, h.removeRole),
		request.Get(request.AuthPrefix+"/permissions", request.AdminReads, h.permissions),
		request.Post(request.AuthPrefix+"/permissions", request.AdminWrite, h.addPermission),
		request.Delete(request.AuthPrefix+"/permissions", request.AdminWrite, h.removePermission),
	}
}

// roles is GET /auth/roles: who has which role, of one user or of all.
func (h *Accounts) roles(r *request.Context) error {
	user, role := nameFilter(r, "username"), nameFilter(r, "role")
	kept := matching(h.Reader.Accounts().Bindings, func(b account.RoleBinding) bool { return user(b.User) && (!searches(r) || role(b.Role)) })
	return accountPage(r, kept, func(b account.RoleBinding) roleRow { return roleRow(b) })
}

func (h *Accounts) searchRoles(r *request.Context) error {
	text, err := r.Bound("role")
	if err != nil {
		return err
	}
	var names []string
	for _, b := range h.Reader.Accounts().Bindings {
		if n := len(names); n == 0 || names[n-1] != b.Role { // they are sorted by role
			names = append(names, b.Role)
		}
	}
	return found(r, names, text)
}

func (h *Accounts) addRole(r *request.Context) error {
	var b account.RoleBinding
	var err error
	if b.Role, err = r.Bound("role"); err != nil {
		return err
	}
	if b.User, err = r.Bound("username"); err != nil {
		return err
	}
	if b.Role == account.RoleAdmin {
		return request.Illegal("role '" + account.RoleAdmin + "' is not permitted to create!")
	}
	_, err = h.Writer.Propose(r.Context(), command.RoleAdd{Binding: b})
	if errors.Is(err, registry.ErrUserNotFound) {
		return request.Illegal("user '" + request.Shorten(b.User) + "' not found!")
	}
	return restOK(r, "add role ok!", err)
}

// removeRole is DELETE /auth/roles: a role of one user or, without a user, the role with
// its permissions.
func (h *Accounts) removeRole(r *request.Context) error {
	role, err := r.Bound("role")
	if err != nil {
		return err
	}
	user := r.Optional("username", "")
	_, err = h.Writer.Propose(r.Context(), command.RoleRemove{Binding: account.RoleBinding{Role: role, User: user}})
	if user == "" {
		return restOK(r, "delete role of user "+role+" ok!", err)
	}
	return restOK(r, "delete role of user "+user+" ok!", err)
}

// permissions is GET /auth/permissions, of one role or of all.
func (h *Accounts) permissions(r *request.Context) error {
	if r.V1Compat2 && r.Optional("resource", "") != "" && r.Either("search", "pageNo", "") == "" {
		return h.hasPermission(r)
	}
	role := nameFilter(r, "role")
	kept := matching(h.Reader.Accounts().Permissions, func(p account.Permission) bool { return role(p.Role) })
	return accountPage(r, kept, func(p account.Permission) permissionRow { return permissionRow(p) })
}

func permissionForm(r *request.Context) (p account.Permission, err error) {
	for _, f := range []struct {
		name string
		into *string
	}{{"role", &p.Role}, {"resource", &p.Resource}, {"action", &p.Action}} {
		if *f.into, err = r.Bound(f.name); err != nil {
			return p, err
		}
	}
	return p, nil
}

func (h *Accounts) addPermission(r *request.Context) error {
	p, err := permissionForm(r)
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), command.PermissionAdd{Permission: p})
	return restOK(r, "add permission ok!", err)
}

func (h *Accounts) removePermission(r *request.Context) error {
	p, err := permissionForm(r)
	if err != nil {
		return err
	}
	_, err = h.Writer.Propose(r.Context(), command.PermissionRemove{Permission: p})
	return restOK(r, "delete permission ok!", err)
}

// accountPage answers the page of a list that a request asks for.
func accountPage[T, R any](r *request.Context, list []T, row func(T) R) error {
	pageNo, err := r.BoundInteger("pageNo")
	if err != nil {
		return err
	}
	pageSize, err := r.BoundInteger("pageSize")
	if err != nil {
		return err
	}
	if pageSize < 1 || pageNo < 1 {
		return registry.Invalid("pageSize", r.Optional("pageSize", ""), "page and size must be above 0")
	}
	from, to, err := form.PageOf(len(list), pageNo, pageSize)
	if err != nil {
		return err
	}
	p := page[R]{Total: len(list), Number: pageNo, Available: len(list) / pageSize, Items: make([]R, 0, to-from)}
	if len(list)%pageSize > 0 {
		p.Available++
	}
	for _, v := range list[from:to] {
		p.Items = append(p.Items, row(v))
	}
	return respond(r, p)
}

// page is a page of a list, counted from 1, in the form of Nacos' console.
type page[R any] struct {
	Total     int `json:"totalCount"`
	Number    int `json:"pageNumber"`
	Available int `json:"pagesAvailable"`
	Items     []R `json:"pageItems"`
}

// found answers the names that contain a text.
func found(r *request.Context, names []string, text string) error {
	kept := make([]string, 0)
	for _, name := range names {
		if strings.Contains(name, text) {
			kept = append(kept, name)
		}
	}
	return respond(r, kept)
}

// restOK answers a change of the accounts that went well with Nacos' text for it.
func restOK(r *request.Context, text string, err error) error {
	if err != nil {
		return err
	}
	if r.V3 {
		return respond(r, text)
	}
	done := result{Code: 200, Message: text}
	if r.V1Compat2 {
		done.Data = &text
	}
	return request.Answer(r, done)
}

// result is what Nacos calls a result. Clients of Nacos 1.4 read Message, those of Nacos 2 Data.
type result struct {
	Code    int     `json:"code"`
	Message string  `json:"message"`
	Data    *string `json:"data"`
}

// roleRow and permissionRow are a role of a user and a permission as lists show them.
type roleRow struct {
	Role string `json:"role"`
	User string `json:"username"`
}

type permissionRow struct {
	Role     string `json:"role"`
	Resource string `json:"resource"`
	Action   string `json:"action"`
}
