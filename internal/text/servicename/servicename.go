// Package servicename tells which names of services are easily mistaken for each other. It is pure.
package servicename

import (
	"slices"
	"strings"
	"unicode"
)

// What can differ between two names.
const (
	Spelling     = "name"
	DubboVersion = "Dubbo version"
	DubboGroup   = "Dubbo group"
)

const providers = "providers:"

// Dubbo is the name providers:INTERFACE:VERSION:GROUP.
type Dubbo struct{ Interface, Version, Group string }

// ParseDubbo also reads the short form, in which a group without a version looks like a version.
func ParseDubbo(name string) (d Dubbo, ok bool) {
	rest, ok := strings.CutPrefix(name, providers)
	if !ok {
		return d, false
	}
	d.Interface, rest, _ = strings.Cut(rest, ":")
	d.Version, d.Group, _ = strings.Cut(rest, ":")
	return d, true
}

// String is the full form, which providers register.
func (d Dubbo) String() string { return providers + d.Interface + ":" + d.Version + ":" + d.Group }

// Short is the form without empty parts, which Dubbo used up to 2.7.3. Later consumers subscribe to both forms.
func (d Dubbo) Short() string {
	parts := []string{d.Interface, d.Version, d.Group}
	return providers + strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ":")
}

// Family is the same for all versions and groups of a Dubbo interface, and for other names that differ only in case or
// separators, such as p-orders, P_ORDERS and pOrders.
func Family(name string) string {
	if d, ok := ParseDubbo(name); ok {
		return name[:len(providers)+len(d.Interface)]
	}
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || r == '.' || r == ' ' {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// Differences lists what tells two names apart.
func Differences(a, b string) (parts []string) {
	if a == b {
		return nil
	}
	x, aIsDubbo := ParseDubbo(a)
	y, bIsDubbo := ParseDubbo(b)
	if !aIsDubbo || !bIsDubbo || x.Interface != y.Interface || x == y || x.Short() == b || y.Short() == a {
		return []string{Spelling}
	}
	if x.Version != y.Version {
		parts = append(parts, DubboVersion)
	}
	if x.Group != y.Group {
		parts = append(parts, DubboGroup)
	}
	return parts
}
