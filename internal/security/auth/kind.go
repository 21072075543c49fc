package auth

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Kind is the type of a Resource. A permission for one kind says nothing about another, and a kind
// that is not listed here is refused to everybody.
type Kind uint8

// The kinds of resources.
const (
	KindNaming Kind = iota // services and their instances
	KindConfig             // configurations
	KindAI                 // MCP servers and agents
)

// kindRules are what differs between kinds.
type kindRules struct {
	// prefix stands before the name of a resource in a permission.
	prefix string
	// foreign are texts that keep a permission from covering this kind, wherever they stand in it.
	foreign []string
	// starSpansGroup says that the star of `*:PREFIX/a` stands for the group even if a name has colons.
	starSpansGroup bool
	// tokenActions are the actions that an API token was made for.
	tokenActions func(*account.APIToken) string
	// noTokenActions, unless nil, is the refusal of an API token that has none.
	noTokenActions error
	// signedAs is the kind of the signatures that clients make for this one.
	signedAs Kind
	// signed reports whether a signature of this kind names a resource.
	signed func(scope, Resource, Action) bool
}

var kinds = [...]kindRules{
	KindNaming: {
		prefix:       "naming/",
		tokenActions: func(t *account.APIToken) string { return t.Action },
		signed:       scope.coversService,
	},
	KindConfig: {
		prefix: "config/", foreign: []string{"naming/"}, starSpansGroup: true, // Dubbo's dataIds have colons
		tokenActions: func(t *account.APIToken) string { return t.ConfigAction }, noTokenActions: errNoConfigAccess,
		signedAs: KindConfig, signed: scope.coversConfig,
	},
	KindAI: { // stored as configurations, and like them may hold credentials
		prefix: "ai/", foreign: []string{"naming/", "config/"}, starSpansGroup: true,
		tokenActions: func(t *account.APIToken) string { return t.ConfigAction }, noTokenActions: errNoConfigAccess,
		signedAs: KindConfig, signed: scope.coversConfig,
	},
}

// rules is nil for an unknown kind.
func (k Kind) rules() *kindRules {
	if int(k) >= len(kinds) {
		return nil
	}
	return &kinds[k]
}

// excludes reports whether the resource of a permission cannot cover this kind.
func (k *kindRules) excludes(pattern string) bool {
	if k == nil {
		return true
	}
	for _, text := range k.foreign {
		if strings.Contains(pattern, text) {
			return true
		}
	}
	return false
}
