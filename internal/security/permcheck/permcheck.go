// Package permcheck finds permissions that can never match, and says what was probably meant. It is pure.
//
// A permission can match if auth.Covers is true for some valid service, configuration, MCP server or agent, in a namespace that exists or
// could be created on purpose. The id of such a new namespace has no colon, no space at its ends, and is not the
// display name of another one.
package permcheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Form is the expected form of a permission's resource.
const Form = "NAMESPACE:GROUP:naming/SERVICE, NAMESPACE:GROUP:config/DATAID or NAMESPACE:*:ai/NAME, where * matches any text"

// Namespace is a namespace that exists. Name is its display name, and may be empty.
type Namespace struct{ ID, Name string }

// Checker judges permissions among the namespaces of a cluster. It is immutable.
type Checker struct{ namespaces []Namespace }

// New returns a Checker. The default namespace need not be listed.
func New(namespaces ...Namespace) Checker {
	return Checker{append([]Namespace{{ID: registry.DefaultNamespace}}, namespaces...)}
}

// For is New for the namespaces that the native API lists.
func For(namespaces []apiv1.Namespace) Checker {
	c := New()
	for _, n := range namespaces {
		c.namespaces = append(c.namespaces, Namespace{n.ID, n.Name})
	}
	return c
}

// Refusal says why a permission can never match. It is a registry.ErrInvalid.
type Refusal struct {
	Resource, Cause string
	// Suggestions are corrected resources that can match, if any is obvious.
	Suggestions []string
	// MissingID is set if the only fault is a display name in place of an id. The permission matches once a namespace
	// has this id, and it does in Nacos, where clients can use any id without creating it.
	MissingID string
}

func (r *Refusal) Error() string { return r.Unwrap().Error() }

// Unwrap is the refusal as a *registry.Error.
func (r *Refusal) Unwrap() error {
	return registry.Invalid("resource", r.Resource, "can never match: "+r.Cause+"."+didYouMean(r.Suggestions)+" The form is "+Form)
}

// Check judges the resource of a permission. The refusal is nil if it can match. The warning, a sentence, is not
// empty if it matches only in a namespace that does not exist, or only names that hardly anybody has.
func (c Checker) Check(resource string) (warning string, refusal *Refusal) {
	if found, ok := findExample(resource, c.existing); ok {
		return c.doubt(resource, found), nil
	}
	if ids := c.namedBy(resource); len(ids) > 0 {
		cause := fmt.Sprintf("%q is the name of the namespace with the id %s, and a permission takes the id",
			c.namespacePart(resource), strings.Join(ids, " or "))
		return "", &Refusal{resource, cause, c.suggest(resource), c.missingID(resource)}
	}
	if _, ok := findExample(resource, invented); !ok {
		return "", &Refusal{resource, cause(resource), c.suggest(resource), ""}
	}
	what := fmt.Sprintf("No namespace has the id %q", c.namespacePart(resource))
	if strings.Contains(c.namespacePart(resource), "*") {
		what = "The permission matches no existing namespace"
	}
	return what + ", so it allows nothing until there is one." + didYouMean(c.suggest(resource)), nil
}

// Stored is a permission of a role that can never match.
type Stored struct {
	apiv1.Permission
	Refusal *Refusal
}

// Unusable lists the permissions of the roles that can never match, in their order.
func Unusable(roles []apiv1.Role, namespaces []apiv1.Namespace) (all []Stored) {
	c := For(namespaces)
	for _, role := range roles {
		for _, p := range role.Permissions {
			if _, refusal := c.Check(p.Resource); refusal != nil {
				all = append(all, Stored{p, refusal})
			}
		}
	}
	return all
}

// namespacePart is what stands for the namespace. A display name may have colons of its own.
func (c Checker) namespacePart(resource string) string {
	part, _, _ := strings.Cut(resource, ":")
	for _, n := range c.namespaces {
		if len(n.Name) > len(part) && strings.HasPrefix(resource+":", n.Name+":") {
			part = n.Name
		}
	}
	return part
}

// namedBy lists the ids of the namespaces whose display name a permission has in place of an id.
func (c Checker) namedBy(resource string) (ids []string) {
	part := c.namespacePart(resource)
	if part == "" || strings.Contains(part, "*") || c.has(part) {
		return nil
	}
	return c.idsWhere(func(n Namespace) bool { return n.Name == part })
}

// missingID is the namespace part of a permission if a namespace with that id would make it match.
func (c Checker) missingID(resource string) string {
	id := c.namespacePart(resource)
	if _, ok := findExample(resource, New(Namespace{ID: id}).existing); !ok {
		return ""
	}
	return id
}

func (c Checker) has(id string) bool {
	return slices.ContainsFunc(c.namespaces, func(n Namespace) bool { return n.ID == id })
}

func (c Checker) idsWhere(matches func(Namespace) bool) (ids []string) {
	for _, n := range c.namespaces {
		if matches(n) && !slices.Contains(ids, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func didYouMean(suggestions []string) string {
	if len(suggestions) == 0 {
		return ""
	}
	return ` Did you mean "` + strings.Join(suggestions, `" or "`) + `"?`
}
