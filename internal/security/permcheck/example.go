package permcheck

import (
	"iter"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// kind is what differs between the kinds of resources.
type kind struct {
	// prefix stands before the name in a permission. The nouns are for messages.
	prefix, noun, nameNoun string
	validate               func(namespace, group, name string) error
}

var (
	services = kind{"naming/", "service", "service name", validateService}
	configs  = kind{"config/", "configuration", "dataId", validateConfig}
	aiNames  = kind{"ai/", "MCP server or agent", "name", validateAI}
	kinds    = []kind{services, configs, aiNames}
)

func validateService(namespace, group, name string) error {
	key := registry.ServiceKey{Namespace: namespace, Grouped: group + "@@" + name}
	if key.Group() != group {
		return registry.Invalid("group", group, "must not have @@ or end with @")
	}
	return registry.ValidateServiceKey(key)
}

func validateConfig(namespace, group, name string) error {
	return config.Key{Namespace: namespace, Group: group, DataID: name}.Validate()
}

// validateAI takes the names of agents, which may have more signs than those of MCP servers.
func validateAI(namespace, group, name string) error {
	switch {
	case group != registry.DefaultGroup:
		return registry.Invalid("group", group, "must be "+registry.DefaultGroup+" or *")
	case name == "" || input.Trim(name) != name || strings.ContainsFunc(name, func(c rune) bool { return c < ' ' || c > '~' }):
		return registry.Invalid("name", name, "must be printable ASCII")
	}
	return config.ValidateNamespace(namespace)
}

// anyGroup is valid for every kind.
const anyGroup = registry.DefaultGroup

// anyName is valid as every other part of every kind.
const anyName = "x"

// namespaceSource gives ids that match a pattern and are valid for a kind. It need not give all.
type namespaceSource func(pattern string, k kind) []string

// findExample looks for a valid service or configuration that a permission covers. It tries every way to cut the
// permission into namespace, group and name, and fills in the stars.
func findExample(resource string, namespaces namespaceSource) (example, bool) {
	pattern := resource
	for strings.Contains(pattern, "**") {
		pattern = strings.ReplaceAll(pattern, "**", "*")
	}
	for _, k := range kinds {
		names := map[string]string{}
		for namespace, rest := range cuts(pattern, registry.MaxNamespace) {
			ids := namespaces(namespace, k)
			if len(ids) == 0 {
				continue
			}
			for group, name := range k.groupsAndNames(rest, names) {
				for _, id := range ids {
					if e := (example{id, group, k.prefix, name}); e.coveredBy(resource) {
						return e, true
					}
				}
			}
		}
	}
	return example{}, false
}

// cuts yields the patterns before and after each place that can match a colon: a colon, or a star, which both then
// have. The first has at most limit bytes besides stars. Colons come first, so that the plainest reading is found.
func cuts(pattern string, limit int) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for _, at := range []byte{':', '*'} {
			for i, literals := 0, 0; i < len(pattern) && literals <= limit; i++ {
				if pattern[i] == at && (at == ':' && !yield(pattern[:i], pattern[i+1:]) || at == '*' && !yield(pattern[:i+1], pattern[i:])) {
					return
				}
				if pattern[i] != '*' {
					literals++
				}
			}
		}
	}
}

// groupsAndNames yields valid pairs that match a permission without its namespace. names keeps the name for
// each pattern, empty if there is none: with many stars, the same ones come up again and again.
func (k kind) groupsAndNames(pattern string, names map[string]string) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for groupPattern, namePattern := range cuts(pattern, max(registry.MaxGroup, config.MaxGroup)) {
			name, tried := names[namePattern]
			if !tried {
				name, _ = k.name(namePattern)
				names[namePattern] = name
			}
			if name == "" {
				continue
			}
			group, ok := firstFilling(groupPattern, func(group string) bool { return k.validate(anyName, group, anyName) == nil })
			if !ok && wildcard.Match(groupPattern, anyGroup) {
				group, ok = anyGroup, true
			}
			if ok && !yield(group, name) {
				return
			}
		}
	}
}

// name finds a valid name that, behind the prefix, matches a pattern. The prefix can take up its own length in
// characters of the pattern, each with a star before it.
func (k kind) name(pattern string) (string, bool) {
	fits := func(name string) bool {
		return wildcard.Match(pattern, k.prefix+name) && k.validate(anyName, anyGroup, name) == nil
	}
	for i := range min(len(pattern), 2*len(k.prefix)+1) {
		if name, ok := firstFilling(pattern[i:], fits); ok {
			return name, true
		}
	}
	return "", false
}

// fillings are the shortest text that matches a pattern, and one that is not empty and keeps its parts apart.
func fillings(pattern string) []string {
	return []string{strings.ReplaceAll(pattern, "*", ""), strings.ReplaceAll(pattern, "*", anyName)}
}

func firstFilling(pattern string, fits func(string) bool) (string, bool) {
	for _, text := range fillings(pattern) {
		if fits(text) {
			return text, true
		}
	}
	return "", false
}

// existing is a namespaceSource. Two ids are enough, because only a colon in one changes how the rest is matched.
func (c Checker) existing(pattern string, k kind) (ids []string) {
	seen := map[bool]bool{}
	for _, n := range c.namespaces {
		colon := strings.Contains(n.ID, ":")
		if !seen[colon] && wildcard.Match(spelled(pattern), spelled(n.ID)) && k.validate(n.ID, anyGroup, anyName) == nil {
			ids, seen[colon] = append(ids, n.ID), true
		}
	}
	return ids
}

// invented is the namespaceSource of ids that somebody could give to a new namespace.
func invented(pattern string, k kind) (ids []string) {
	for _, id := range fillings(pattern) {
		if id != "" && input.Trim(id) == id && !strings.ContainsAny(id, ":：") && k.validate(id, anyGroup, anyName) == nil {
			ids = append(ids, id)
		}
	}
	return ids
}
