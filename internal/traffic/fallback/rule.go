// Package fallback decides whose instances the consumers of a service get while none of its own serves. It is pure, and its
// rules, with their bounds and texts, are rules of Apply. docs/fallback.md describes it for users.
package fallback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// MaxSources bounds the sources of one rule.
const MaxSources = 8

// Scope is a namespace, or one group in it.
type Scope struct{ Namespace, Group string }

// ParseScope reads NAMESPACE or NAMESPACE/GROUP. The error is an ErrInvalid.
func ParseScope(text string) (Scope, error) {
	namespace, group, hasGroup := strings.Cut(text, "/")
	if namespace == "" || hasGroup && group == "" {
		return Scope{}, registry.Invalid("source", text, "must be NAMESPACE or NAMESPACE/GROUP, such as dev or public/SHARED")
	}
	return Scope{namespace, group}, nil
}

// String is the inverse of ParseScope.
func (s Scope) String() string {
	if s.Group == "" {
		return s.Namespace
	}
	return s.Namespace + "/" + s.Group
}

// Compare puts a namespace before its groups.
func (s Scope) Compare(o Scope) int {
	return cmp.Or(strings.Compare(s.Namespace, o.Namespace), strings.Compare(s.Group, o.Group))
}

// Covers reports whether a service is in the scope.
func (s Scope) Covers(k registry.ServiceKey) bool {
	return k.Namespace == s.Namespace && (s.Group == "" || k.Group() == s.Group)
}

// namesake is the service in the scope that has the name of k, and its group unless the scope has one.
func (s Scope) namesake(k registry.ServiceKey) registry.ServiceKey {
	if s.Group != "" && s.Group != k.Group() {
		k.Grouped = s.Group + "@@" + k.FullName()
	}
	k.Namespace = s.Namespace
	return k
}

// checked returns a copy that shares no memory with a request or a log entry.
func (s Scope) checked(field string) (Scope, error) {
	group := cmp.Or(s.Group, registry.DefaultGroup)
	key := registry.ServiceKey{Namespace: s.Namespace, Grouped: group + "@@any"}
	switch {
	case s.Namespace == "" || len(s.Namespace) > registry.MaxNamespace || !registry.Plain(s.Namespace) || strings.ContainsAny(s.Namespace, "/,*@ "):
		return s, registry.Invalid(field, s.Namespace, fmt.Sprintf("must be the id of one namespace: at most %d bytes, without a space or / , * @", registry.MaxNamespace))
	case key.Group() != group || strings.ContainsAny(group, ",*") || registry.ValidateServiceKey(key) != nil:
		return s, registry.Invalid("group", s.Group, "must name one valid group, or none")
	case reserved(group):
		return s, registry.Invalid("group", s.Group, "is a group of the AI registry, which cannot use a fallback or be its source")
	}
	return Scope{strings.Clone(s.Namespace), strings.Clone(s.Group)}, nil
}

// reserved reports whether the AI registry creates and deletes the services of a group.
func reserved(group string) bool { return group == "mcp-endpoints" || group == "agent-endpoints" }

// Rule is the fallback of a scope. It is immutable once published. As a command it replaces the scope's rule, or
// without sources removes it.
type Rule struct {
	Scope
	// Sources are in the order of preference. One without a group stands for the group that the consumer asks for.
	Sources []Scope
}

// CommandKind is command.KindFallback.
func (Rule) CommandKind() command.Kind { return command.KindFallback }

// Parse is NewRule for sources as people write them.
func Parse(scope Scope, sources []string) (*Rule, error) {
	r := Rule{Scope: scope}
	for _, text := range sources {
		source, err := ParseScope(text)
		if err != nil {
			return nil, err
		}
		r.Sources = append(r.Sources, source)
	}
	return NewRule(r)
}

// NewRule checks a rule and returns its canonical copy. The error is an ErrInvalid.
func NewRule(given Rule) (*Rule, error) {
	scope, err := given.checked("namespace")
	if err != nil {
		return nil, err
	}
	if len(given.Sources) > MaxSources {
		return nil, registry.Invalid("source", given.Sources[MaxSources].String(), fmt.Sprintf("a fallback has at most %d sources", MaxSources))
	}
	r := &Rule{Scope: scope}
	for _, typed := range given.Sources {
		source, err := typed.checked("source")
		if source.Group == r.Group {
			source.Group = ""
		}
		switch {
		case err != nil:
			return nil, err
		case r.Group == "" && source.Group != "":
			return nil, registry.Invalid("source", typed.String(), "names a group, so the fallback must be for one group too: name the group that consumers ask for, such as "+registry.DefaultGroup)
		case source == Scope{Namespace: r.Namespace}:
			return nil, registry.Invalid("source", typed.String(), "is the namespace or group itself, whose own instances always come first")
		case slices.Contains(r.Sources, source):
			return nil, registry.Invalid("source", typed.String(), "is named twice")
		}
		r.Sources = append(r.Sources, source)
	}
	return r, nil
}

// Names are the sources as Parse takes them. r may be nil.
func (r *Rule) Names() []string {
	names := []string{}
	for _, source := range cmp.Or(r, &Rule{}).Sources {
		names = append(names, source.String())
	}
	return names
}

// Lenders are the sources with the groups that they stand for.
func (r *Rule) Lenders() []Scope {
	lenders := slices.Clone(r.Sources)
	for i := range lenders {
		lenders[i].Group = cmp.Or(lenders[i].Group, r.Group)
	}
	return lenders
}

// Bytes estimates the rule's memory.
func (r *Rule) Bytes() int64 {
	const scopeBytes = 96
	return int64(scopeBytes*(1+len(r.Sources)) + len(r.String()) + len(strings.Join(r.Names(), "")))
}

// SourceName is the source of a borrower as its rule names it, or "" for the zero key.
func SourceName(borrower, source registry.ServiceKey) string {
	if source.Group() == borrower.Group() {
		return source.Namespace
	}
	return Scope{source.Namespace, source.Group()}.String()
}

// From names where a service, which may be nil, borrows from. It is "" if it does not.
func From(s *registry.Service) string {
	if source, borrows := s.Source(); borrows {
		return SourceName(s.Key, source)
	}
	return ""
}
