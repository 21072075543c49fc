package permcheck

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// parts is a permission as its author most likely meant it. count says how many of the three it has.
type parts struct {
	namespace, group, name string
	count                  int
}

// split leaves colons to the name, as Dubbo's have them, unless a kind shows that they are the group's.
func split(resource string) (p parts) {
	namespace, rest, found := strings.Cut(resource, ":")
	if !found {
		return parts{namespace: namespace, count: 1}
	}
	for _, k := range kinds {
		if strings.HasPrefix(rest, k.prefix) {
			return parts{namespace, rest, "", 2}
		}
		if group, name, found := strings.Cut(rest, ":"+k.prefix); found {
			return parts{namespace, group, k.prefix + name, 3}
		}
	}
	if group, name, found := strings.Cut(rest, ":"); found {
		return parts{namespace, group, name, 3}
	}
	return parts{namespace, rest, "", 2}
}

// kindOf is the kind whose prefix a text begins with.
func kindOf(text string) (kind, bool) {
	for _, k := range kinds {
		if strings.HasPrefix(text, k.prefix) {
			return k, true
		}
	}
	return kind{}, false
}

// cause explains a permission for which there is no example.
func cause(resource string) string {
	p := split(resource)
	_, groupIsName := kindOf(p.group)
	switch {
	case strings.Contains(resource, "："):
		return "it has the full-width colon ： in place of :"
	case input.Trim(resource) != resource:
		return "it begins or ends with a space or an invisible character"
	case input.Trim(p.namespace) != p.namespace || input.Trim(p.group) != p.group || input.Trim(p.name) != p.name:
		return "it has a space or an invisible character beside a colon"
	case strings.HasPrefix(resource, "console/"):
		return "Nacos' console permissions have no counterpart, since administrators manage accounts and namespaces"
	case p.count == 1:
		return "it has no group and no name"
	case p.count == 2 && groupIsName:
		return "it has no group"
	case p.count == 2:
		return "it has no name after the group"
	case p.group == "":
		return "the group is empty"
	case p.name == "":
		return "the name is empty"
	}
	return p.invalidPart()
}

// invalidPart is the cause for a permission that has all three parts.
func (p parts) invalidPart() string {
	k, explicit := kindOf(p.name)
	if !explicit {
		k = services // whose names may have all that a dataId may
		if !wildcard.Overlap(p.name, services.prefix+"*") && !wildcard.Overlap(p.name, configs.prefix+"*") {
			return fmt.Sprintf("%q begins with none of naming/, config/ and ai/", p.name)
		}
	}
	name := strings.TrimPrefix(p.name, k.prefix)
	fill := func(pattern string) string { return fillings(pattern)[1] }
	group := fill(p.group)
	if wildcard.Match(p.group, anyGroup) {
		group = anyGroup
	}
	for _, part := range []struct {
		noun, text string
		err        error
	}{
		{"namespace", p.namespace, k.validate(cmp.Or(fill(p.namespace), anyName), anyGroup, anyName)},
		{"group", p.group, k.validate(anyName, group, anyName)},
		{k.nameNoun, name, k.validate(anyName, anyGroup, fill(name))},
	} {
		if part.text == "" && part.err != nil {
			return "the " + part.noun + " is empty"
		}
		if invalid, ok := errors.AsType[*registry.Error](part.err); ok {
			return fmt.Sprintf("no %s has the %s %q, which %s", k.noun, part.noun, part.text, invalid.Reason)
		}
	}
	return "no service and no configuration has such a name"
}

// doubt is the warning about a permission that has an example, but looks like a slip.
func (c Checker) doubt(resource string, found example) string {
	p := split(resource)
	others := c.idsWhere(func(n Namespace) bool { return n.Name == p.namespace && n.ID != p.namespace })
	switch k, groupIsName := kindOf(p.group); {
	case groupIsName && strings.HasPrefix(found.group, k.prefix) && !c.spansGroup(resource):
		return fmt.Sprintf("The permission takes %q for the group, so it matches only services in such a group.%s",
			p.group, didYouMean(c.suggest(resource)))
	case strings.HasPrefix(p.name, services.prefix) && strings.Contains(p.name, "@@"):
		return "The permission matches only services with @@ in their own name: the group does not belong there." + didYouMean(c.suggest(resource))
	case p.namespace != "" && len(others) > 0 && c.has(p.namespace):
		return fmt.Sprintf("%q is also the name of the namespace with the id %s, which the permission does not cover.",
			p.namespace, strings.Join(others, " or "))
	}
	return ""
}

// spansGroup reports whether a permission is like `*:naming/a`, whose star also stands for an ordinary group.
func (c Checker) spansGroup(resource string) bool {
	p := split(resource)
	k, _ := kindOf(p.group)
	name, _ := k.name(p.group)
	for _, id := range c.existing(p.namespace, k) {
		if (example{id, registry.DefaultGroup, k.prefix, name}).coveredBy(resource) {
			return true
		}
	}
	return false
}
