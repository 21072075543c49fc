// Package fuzzy tells clients of Nacos 3.x which services there are that match a pattern:
// all at first, then each that comes or goes. A service is there while it has instances.
// Configs does the same for configurations.
//
// Watches.Run and Configs.Run are its goroutines; they end with their contexts.
package fuzzy

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Pattern is `namespace>>group>>name` as clients write it. In group and name a `*` stands for
// anything, alone, at the beginning, at the end or at both ends; elsewhere it matches itself
// only, as in Nacos.
type Pattern struct {
	Text      string
	Namespace string
	group     string
	name      string
}

// Parse reads a pattern; the error is an ErrInvalid.
func Parse(text string) (Pattern, error) {
	parts := strings.Split(text, ">>")
	if len(parts) != 3 || parts[1] == "" || parts[2] == "" || len(text) > registry.MaxNamespace+registry.MaxGroup+registry.MaxName {
		return Pattern{}, registry.Invalid("groupKeyPattern", text, "must be namespace>>group>>service")
	}
	namespace := parts[0]
	if namespace == "" {
		namespace = registry.DefaultNamespace
	}
	return Pattern{text, namespace, parts[1], parts[2]}, nil
}

// Matches tells whether a service is meant.
func (p Pattern) Matches(k registry.ServiceKey) bool {
	return k.Namespace == p.Namespace && matches(p.group, k.Group()) && matches(p.name, k.Name())
}

func matches(pattern, text string) bool {
	if pattern == "*" {
		return true
	}
	middle, before := strings.CutPrefix(pattern, "*")
	middle, after := strings.CutSuffix(middle, "*")
	switch {
	case strings.Contains(middle, "*"):
		return false
	case before && after:
		return strings.Contains(text, middle)
	case before:
		return strings.HasSuffix(text, middle)
	case after:
		return strings.HasPrefix(text, middle)
	}
	return text == pattern
}

// keyOf is a service as these messages name it.
func keyOf(k registry.ServiceKey) string {
	return k.Namespace + "@@" + k.Group() + "@@" + k.Name()
}
