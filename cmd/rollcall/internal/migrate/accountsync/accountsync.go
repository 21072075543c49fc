// Package accountsync plans the copy of Nacos' users, roles and permissions, and compares them with rollcall's.
//
// A new user has no password until its roles and their permissions are complete, so a later
// run can tell an interrupted copy, which it completes, from an account in use, which it leaves alone.
package accountsync

import (
	"net/http"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

// The kinds of steps. Findings have the first two.
const (
	KindUser       = "user"
	KindRole       = "role"
	KindPassword   = "password"
	KindPermission = "permission"
)

// ID names a user or a role among other differences, such as user/ann.
func ID(kind, name string) string { return kind + "/" + name }

// Step is one change in rollcall.
type Step struct {
	Kind, Name string
	// Request may hold a password hash.
	Request api.Request
}

// Withdraws reports whether the step deletes something or replaces a password. Two hashes of one password cannot be told from two passwords.
func (s Step) Withdraws() bool {
	if u, isUser := s.Request.Body.(apiv1.ImportedUser); isUser {
		return u.Replaces != "" && u.Replaces != pwhash.Fingerprint(account.NoPassword)
	}
	return s.Request.Method == http.MethodDelete
}

func newStep(kind, name, method string, query ...string) Step {
	return Step{kind, name, api.Request{Method: method, Path: api.Path(kind), Query: api.Query(query...), Repeatable: true}}
}

func userStep(kind string, u apiv1.ImportedUser) Step {
	s := newStep(kind, u.User, http.MethodPost)
	s.Request.Path, s.Request.Body = api.Path("users", "import"), u
	return s
}

func bindingStep(method, role, user string) Step {
	return newStep(KindRole, role+" of "+user, method, "role", role, "user", user)
}

func permissionStep(method string, p account.Permission) Step {
	return newStep(KindPermission, permissionText(p)+" of "+p.Role, method, "role", p.Role, "resource", p.Resource, "action", p.Action)
}

func permissionText(p account.Permission) string { return p.Resource + "=" + p.Action }
