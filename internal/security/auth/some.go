package auth

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// AuthorizeAny is nil when a caller may act on some resource of a kind. It lets a server refuse a
// request before it knows what that names, and never replaces Authorize. It does not block, and
// ignores what a signature names. Errors are those of Authorize.
func (a *Authority) AuthorizeAny(id Identity, action Action, kind Kind) error {
	return a.AuthorizeSome(id, action, Resource{Any, Any, Any, kind})
}

// AuthorizeSome is AuthorizeAny for the resources that match a pattern, in whose parts `*` stands for any text.
func (a *Authority) AuthorizeSome(id Identity, action Action, pattern Resource) error {
	_, err := a.permissionForSome(id, action, pattern)
	return err
}

// permissionForSome is permission for any one of the resources that match a pattern, in whose parts
// `*` stands for any text.
func (a *Authority) permissionForSome(id Identity, action Action, pattern Resource) (account.Permission, error) {
	id.scope = scope{}
	return a.decide(id, action, pattern, someOf)
}

// extent says how much of a Resource a caller needs the right to.
type extent struct {
	// permission and namespace judge the resource of a role's permission and a namespace of an API token.
	permission func(pattern string, r Resource) bool
	namespace  func(granted, asked string) bool
}

var (
	allOf  = extent{Covers, func(granted, asked string) bool { return granted == asked }}
	someOf = extent{reaches, wildcard.Overlap}
)

// reaches is true if Covers is for some resource that matches r. Where a permission does not spell
// out namespace, group and name, it may also be true if none does.
func reaches(pattern string, r Resource) bool {
	kind := r.Kind.rules()
	if kind.excludes(pattern) {
		return false
	}
	if namespace, rest, found := strings.Cut(pattern, ":"); found {
		namespace = plainNamespace(namespace)
		if at := nameAt(rest, kind); at >= 0 && !kind.spansGroup(namespace, rest) {
			return wildcard.Overlap(namespace, plainNamespace(r.Namespace)) && wildcard.Overlap(rest[:at], r.Group) &&
				wildcard.Overlap(rest[at+1:], kind.prefix+r.Service)
		}
		pattern = namespace + ":" + rest
	}
	return wildcard.Overlap(pattern, plainNamespace(r.Namespace)+":"+r.Group+":"+kind.prefix+r.Service)
}
