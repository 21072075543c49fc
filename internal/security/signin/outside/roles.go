package outside

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/registry/account"
)

// Mapping gives each group, as the settings spell it, its roles.
type Mapping map[string][]string

// Validate checks the names of groups and roles.
func (m Mapping) Validate() error {
	var bad []error
	for _, group := range slices.Sorted(maps.Keys(m)) {
		if group == "" {
			bad = append(bad, errors.New("a group has no name"))
		}
		for _, role := range m[group] {
			if err := account.ValidatePermission(account.Permission{Role: role, Resource: "*", Action: "r"}); err != nil {
				bad = append(bad, fmt.Errorf("group %q: %w", group, err))
			}
		}
	}
	return errors.Join(bad...)
}

// Keyed is m with each group under the key that a source gives it.
func (m Mapping) Keyed(key func(group string) string) Mapping {
	keyed := Mapping{}
	for group, roles := range m {
		keyed[key(group)] = append(keyed[key(group)], roles...)
	}
	return keyed
}

// Grants returns each role that groups give, with the names of those groups. m must be Keyed.
func (m Mapping) Grants(groups []Group) map[string][]string {
	grants := map[string][]string{}
	for _, g := range groups {
		for _, key := range g.Keys {
			for _, role := range m[key] {
				if !slices.Contains(grants[role], g.Name) {
					grants[role] = append(grants[role], g.Name)
				}
			}
		}
	}
	return grants
}
