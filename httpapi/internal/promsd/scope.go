package promsd

import (
	"cmp"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// Scope is the services that a discovery request names. An empty part stands for all.
type Scope struct{ Namespace, Group, Service string }

// MayReadSome reports whether the caller may read any service in scope, whether or not one exists.
// If not, discovery must refuse: Prometheus keeps its targets after an error, but drops them after
// an empty list, and then no alert fires.
func MayReadSome(r *request.Context, accounts *account.Accounts, scope Scope) bool {
	for _, example := range examples(accounts, r.Caller) {
		if mayRead(r, auth.Resource{
			Namespace: cmp.Or(scope.Namespace, example.Namespace, registry.DefaultNamespace),
			Group:     cmp.Or(scope.Group, example.Group, auth.Any),
			Service:   cmp.Or(scope.Service, example.Service, auth.Any),
		}) {
			return true
		}
	}
	return false
}

// examples proposes a service for each of the caller's permissions; package auth judges them.
// A pattern serves as its own example, since a star also matches a star.
func examples(accounts *account.Accounts, caller auth.Identity) []Scope {
	found := []Scope{{}}
	if name := caller.APIToken(); name != "" {
		if token := accounts.Token(name); token != nil {
			for _, id := range token.Namespaces {
				found = append(found, Scope{Namespace: id})
			}
		}
		return found
	}
	for _, role := range accounts.RolesOf(caller.Name) {
		for _, permission := range accounts.PermissionsOf(role) {
			found = append(found, exampleOf(permission.Resource))
		}
	}
	return found
}

// exampleOf reads `namespace:group:naming/service`, in which a star may stand for several parts.
func exampleOf(pattern string) (s Scope) {
	pattern, s.Service, _ = strings.Cut(pattern, "naming/")
	s.Namespace, pattern, _ = strings.Cut(pattern, ":")
	s.Group, pattern, _ = strings.Cut(pattern, ":")
	s.Service = cmp.Or(s.Service, pattern)
	return s
}

func mayRead(r *request.Context, resource auth.Resource) bool {
	return r.Rights == nil || r.Rights.Authorize(r.Caller, auth.Read, resource) == nil
}
