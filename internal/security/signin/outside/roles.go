package outside

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/registry/account"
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

// Warnings name the roles and groups that are valid, but probably mistyped.
func (m Mapping) Warnings() (warnings []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",，、;；|", r) }
	for _, group := range slices.Sorted(maps.Keys(m)) {
		if strings.ContainsRune(group, '＝') || strings.Contains(group, "=") && strings.ContainsRune(group, '，') {
			warnings = append(warnings, fmt.Sprintf("group %q has a full-width comma or equals sign, which does not separate the parts of a DN", group))
		}
		for _, role := range m[group] {
			if ResemblesAdmin(role) {
				warnings = append(warnings, fmt.Sprintf("group %q gets the ordinary role %q: administrators have %s", group, role, account.RoleAdmin))
			} else if parts := strings.FieldsFunc(role, separates); len(parts) > 0 && parts[0] != role {
				warnings = append(warnings, fmt.Sprintf("group %q gets the one role %q: if that is a list, write [%s]", group, role, strings.Join(parts, ", ")))
			}
		}
	}
	return warnings
}

// ResemblesAdmin reports whether a role differs from the administrators' only in case or separators. Such a name is
// valid, and a cluster may use it on purpose.
func ResemblesAdmin(role string) bool {
	letters := strings.NewReplacer("_", "", "-", "", " ", "").Replace
	return role != account.RoleAdmin && strings.EqualFold(letters(role), letters(account.RoleAdmin))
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
