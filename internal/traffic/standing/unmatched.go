package standing

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// The bounds of the values that an Unmatched names.
const maxFound, maxFoundBytes = 5, 64

// Unmatched is a term, without its negation, whose value no instance has, and some values that they have instead.
type Unmatched struct {
	Term  string
	Found []string
}

// Unmatched finds the terms that may be mistyped: zoen=a drains nothing, and zoen!=a everything. Only plans use it.
func (s *Selector) Unmatched(services []*registry.Service) (all []Unmatched) {
	for _, text := range s.Terms {
		u := Unmatched{Term: strings.Replace(text, "!=", "=", 1)}
		alone, _ := Parse(Selector{Terms: []string{u.Term}}) // it has been parsed before
		matches := func(svc *registry.Service) bool { return slices.ContainsFunc(svc.Instances(), alone.Matches) }
		if !slices.ContainsFunc(services, matches) {
			u.Found = alone.conditions[0].valuesIn(services)
			all = append(all, u)
		}
	}
	return all
}

func (c *condition) valuesIn(services []*registry.Service) (found []string) {
	for _, svc := range services {
		for _, in := range svc.Instances() {
			value, _ := in.Metadata.Get(c.key)
			switch c.field {
			case network:
				value = in.IP
			case cluster:
				value = in.Cluster
			}
			if value != "" && len(value) <= maxFoundBytes && !slices.Contains(found, value) {
				found = append(found, value)
			}
			if len(found) == maxFound {
				return found
			}
		}
	}
	return found
}
