package auth

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// Any, as a part of a Resource, is all there are: a permission covers it only with a `*`.
const Any = "*"

// Resource is what a request touches: a service or a configuration, a whole namespace with Any as
// group and service, or all namespaces.
type Resource struct {
	Namespace string
	Group     string
	// Service is the name of a service, or the dataId of a configuration.
	Service string
	Kind    Kind
}

// Service is the resource of one service.
func Service(k registry.ServiceKey) Resource {
	return Resource{k.Namespace, k.Group(), k.FullName(), KindNaming}
}

// Namespace is the resource of all services of a namespace.
func Namespace(id string) Resource { return Resource{id, Any, Any, KindNaming} }

// Config is the resource of a configuration. Each part may be Any.
func Config(namespace, group, dataID string) Resource {
	return Resource{namespace, group, dataID, KindConfig}
}

// Action is reading or writing.
type Action byte

// The actions, as they are spelled in permissions.
const (
	Read  Action = 'r'
	Write Action = 'w'
)

// Admin tells whether a user may do everything.
func Admin(a *account.Accounts, user string) bool { return a.Holds(user, account.RoleAdmin) }

// Allowed tells whether one of the user's roles permits an action on a resource.
func Allowed(a *account.Accounts, user string, r Resource, action Action) bool {
	_, allowed := allowedBy(a, user, r, action, allOf)
	return allowed
}

// allowedBy returns the permission that allows the action. That of an administrator has only the role.
func allowedBy(a *account.Accounts, user string, r Resource, action Action, need extent) (by account.Permission, allowed bool) {
	if Admin(a, user) {
		return account.Permission{Role: account.RoleAdmin}, r.Kind.rules() != nil
	}
	for _, b := range a.Bindings {
		if b.User != user {
			continue
		}
		if by, allowed = roleAllows(a, b.Role, r, action, need); allowed {
			return by, true
		}
	}
	if p := a.Person(user); p != nil {
		for _, role := range p.Roles {
			if by, allowed = roleAllows(a, role, r, action, need); allowed {
				return by, true
			}
		}
	}
	return by, false
}

func roleAllows(a *account.Accounts, role string, r Resource, action Action, need extent) (by account.Permission, allowed bool) {
	for _, p := range a.PermissionsOf(role) {
		if strings.IndexByte(p.Action, byte(action)) >= 0 && need.permission(p.Resource, r) {
			return p, true
		}
	}
	return by, false
}

// Covers tells whether the resource of a permission, `namespace:group:naming/service` or
// `namespace:group:config/dataId`, takes a resource in.
// As in Nacos `*` stands for any text, so that `prod:*` is all of prod, of both kinds, and
// `*:naming/a` the service a of every group; every other character is itself, where Nacos
// takes the whole for a regular expression. The default namespace is spelled `public` or
// left empty. What has colons of its own in a request is matched part by part: one that
// names a strange namespace or service must not reach into another's permission.
//
// A pattern that contains `naming/` covers no configuration, whatever that is called.
func Covers(pattern string, r Resource) bool {
	rules := r.Kind.rules()
	if rules.excludes(pattern) {
		return false
	}
	kind := rules.prefix
	namespace, rest, found := strings.Cut(pattern, ":")
	if !found {
		return wildcard.Match(pattern, plainNamespace(r.Namespace)+":"+r.Group+":"+kind+r.Service)
	}
	namespace = plainNamespace(namespace)
	switch at := nameAt(rest, rules); {
	case rules.spansGroup(namespace, rest) && strings.Contains(r.Service, ":"):
		return wildcard.Match(namespace, plainNamespace(r.Namespace)) && wildcard.Match(rest, kind+r.Service)
	case at >= 0:
		return wildcard.Match(namespace, plainNamespace(r.Namespace)) && wildcard.Match(rest[:at], r.Group) && wildcard.Match(rest[at+1:], kind+r.Service)
	case strings.Contains(r.Namespace+r.Group+r.Service, ":"):
		return wildcard.Match(namespace, plainNamespace(r.Namespace)) && wildcard.Match(rest, r.Group+":"+kind+r.Service)
	}
	return wildcard.Match(namespace+":"+rest, plainNamespace(r.Namespace)+":"+r.Group+":"+kind+r.Service)
}

// nameAt is the index of the colon between group and name in a permission without its namespace, or -1.
func nameAt(rest string, kind *kindRules) int {
	if at := strings.Index(rest, ":"+kind.prefix); at >= 0 {
		return at
	}
	return strings.LastIndexByte(rest, ':')
}

// spansGroup reports whether a permission is like `*:config/a`, whose star also stands for the group.
func (k *kindRules) spansGroup(namespace, rest string) bool {
	return k.starSpansGroup && strings.HasSuffix(namespace, "*") && strings.HasPrefix(rest, k.prefix)
}

func plainNamespace(id string) string {
	if id == registry.DefaultNamespace {
		return ""
	}
	return id
}

// Calls checks callers who show a token or a signature with each call, as over gRPC. Only Password and
// AwaitKey block. Errors are those of Authenticate and Authorize.
type Calls struct {
	Authority *Authority
	// Refused is told of each credential that is not accepted; name is that of Claimed.
	Refused func(name, address string, err error)
	// Advise, unless nil, adds the remedies to a refusal of missing or wrong credentials.
	Advise func(refusal error) error
}

// Service asks for one service, to read or to write it.
func (c Calls) Service(p account.Proof, key registry.ServiceKey, write bool) (account.Grant, error) {
	if write {
		return c.may(p, Write, Service(key))
	}
	return c.may(p, Read, Service(key))
}

// Namespace asks to read a whole namespace.
func (c Calls) Namespace(p account.Proof, namespace string) (account.Grant, error) {
	return c.may(p, Read, Namespace(namespace))
}

func (c Calls) may(p account.Proof, action Action, r Resource) (account.Grant, error) {
	who, err := c.authenticate(p)
	if err != nil {
		return nil, err
	}
	return who.may(action, r)
}

// grant implements account.Grant. For an API token, by has only the namespace, since a token can lose one.
type grant struct {
	authority *Authority
	id        Identity
	by        account.Permission
}

// Holds ignores the expiry of a login token: clients renew theirs without subscribing again. An outside identity's
// ends with the newest token that this node knows of.
func (g grant) Holds() bool {
	if g.id.outside && g.authority.wall().Unix() >= g.authority.renewals.end(g.id.Name) {
		return false
	}
	accounts, err := g.authority.present(g.id)
	if err != nil {
		return false
	}
	if g.id.token != "" {
		return slices.Contains(accounts.Token(g.id.token).Namespaces, g.by.Resource)
	}
	_, found := slices.BinarySearchFunc(accounts.Permissions, g.by, account.Permission.Compare)
	return (found || g.by.Role == account.RoleAdmin) && accounts.Holds(g.id.Name, g.by.Role)
}
