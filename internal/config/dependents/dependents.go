// Package dependents finds what depends on a namespace, and so would end or change with it. It is pure, and its
// choices and texts are rules of Apply.
package dependents

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Set is what depends on one namespace. It shares its immutable values with the state.
type Set struct {
	Namespace string
	Drafts    config.Drafts
	// Histories are those of deleted configurations.
	Histories []*config.Config
	// Permissions and Tokens name only this namespace, and SharedTokens others too. What has a `*` in place of it is in none of them.
	Permissions          []account.Permission
	Tokens, SharedTokens []*account.APIToken
	// Fallbacks have a source in the namespace.
	Fallbacks []*fallback.Rule
}

// Of finds the dependents of a namespace.
func Of(namespace string, configs *config.View, accounts *account.Accounts, rules fallback.Rules) Set {
	s := Set{Namespace: namespace}
	s.Drafts = configs.Drafts.Without(func(d *config.Draft) bool { return d.Namespace() != namespace })
	for c := range configs.StoredIn(namespace) {
		if !c.Live() {
			s.Histories = append(s.Histories, c)
		}
	}
	for _, r := range rules.All() {
		if slices.ContainsFunc(r.Sources, s.contains) {
			s.Fallbacks = append(s.Fallbacks, r)
		}
	}
	s.findAccess(accounts)
	return s
}

func (s Set) contains(source fallback.Scope) bool { return source.Namespace == s.Namespace }

// findAccess finds none for the default namespace, which always exists, nor for an id that accounts would read as a pattern.
func (s *Set) findAccess(accounts *account.Accounts) {
	if s.Namespace == "" || s.Namespace == registry.DefaultNamespace || strings.Contains(s.Namespace, "*") {
		return
	}
	for _, p := range accounts.Permissions {
		if IsOnlyFor(p.Resource, s.Namespace) {
			s.Permissions = append(s.Permissions, p)
		}
	}
	for _, t := range accounts.Tokens {
		switch {
		case !slices.Contains(t.Namespaces, s.Namespace), slices.Contains(t.Namespaces, account.AllNamespaces):
		case len(s.othersOf(t)) == 0:
			s.Tokens = append(s.Tokens, t)
		default:
			s.SharedTokens = append(s.SharedTokens, t)
		}
	}
}

// IsOnlyFor reports whether the resource of a permission names a namespace, whose id has no `*`.
func IsOnlyFor(resource, namespace string) bool {
	named, _, _ := strings.Cut(resource, ":")
	return named == namespace
}

func (s Set) othersOf(t *account.APIToken) []string {
	return slices.DeleteFunc(slices.Clone(t.Namespaces), func(id string) bool { return id == s.Namespace })
}

// WithoutAccess is what remains of the accounts in which the set was found.
func (s Set) WithoutAccess(accounts *account.Accounts) *account.Accounts {
	for _, p := range s.Permissions {
		accounts = accounts.Forbid(p)
	}
	for _, t := range s.Tokens {
		accounts = accounts.DropToken(t.Name)
	}
	if len(s.SharedTokens) == 0 {
		return accounts
	}
	next := *accounts
	next.Tokens = slices.Clone(accounts.Tokens)
	for _, t := range s.SharedTokens {
		narrowed := *t
		narrowed.Namespaces = s.othersOf(t)
		at, _ := slices.BinarySearchFunc(next.Tokens, t, (*account.APIToken).Compare)
		next.Tokens[at] = &narrowed
	}
	return &next
}

// WithoutSource is what remains of one of the Fallbacks. It may have no source left.
func (s Set) WithoutSource(r *fallback.Rule) *fallback.Rule {
	return &fallback.Rule{Scope: r.Scope, Sources: slices.DeleteFunc(slices.Clone(r.Sources), s.contains)}
}

// Item names one dependent. Its kinds are those of apiv1.NamespaceDependent.
type Item struct{ Kind, Name string }

// Items names all dependents, kind by kind.
func (s Set) Items() (items []Item) {
	for _, d := range s.Drafts {
		items = append(items, Item{"draft", fmt.Sprintf("%d by %s", d.ID, draft.AuthorOf(d))})
	}
	for _, r := range s.Fallbacks {
		items = append(items, Item{"fallback", r.String()})
	}
	for _, p := range s.Permissions {
		items = append(items, Item{"permission", p.Action + " on " + p.Resource + " for " + p.Role})
	}
	for _, t := range s.Tokens {
		items = append(items, Item{"token", t.Name})
	}
	for _, t := range s.SharedTokens {
		items = append(items, Item{"shared-token", t.Name})
	}
	for _, c := range s.Histories {
		items = append(items, Item{"history", c.Key.String()})
	}
	return items
}
